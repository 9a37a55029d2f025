#include "sim/scenario/key.hpp"

#include <fmt/core.h>

#include <utility>
#include <vector>

#include "core/base/check.hpp"

namespace lockstep::sim::key {

Json show_duration(const Duration& length) { return to_text(length); }

Json show_range(const DurationRange& ends) {
  const std::string low = to_text(ends.low), high = to_text(ends.high);
  const std::string unit = high.substr(high.find(' '));
  return (low.ends_with(unit) ? low.substr(0, low.find(' ')) : low) + ".." + high;
}

Json show_ratio(const Ratio& share) {
  return fmt::format("{}/{}", share.numerator, share.denominator);
}

Json show_rate(const Ratio& per_second) {
  check(per_second.denominator == 1, "a default rate is a whole number per second");
  return fmt::format("{} /s", per_second.numerator);
}

Json show_size(const std::uint64_t& bytes) {
  for (const auto& [shift, unit] : {std::pair{30, "GiB"}, {20, "MiB"}, {10, "KiB"}}) {
    if (bytes != 0 && bytes % (std::uint64_t{1} << shift) == 0)
      return fmt::format("{} {}", bytes >> shift, unit);
  }
  return fmt::format("{} B", bytes);
}

Json show_bandwidth(const std::uint64_t& bits_per_second) {
  return fmt::format("{} bps", bits_per_second);
}

Json show_latency(const Latency& delay) {
  check(delay.shape == Latency::Shape::constant, "a default latency is constant");
  return to_text(delay.low);
}

std::size_t read_choice(const Value& value, std::span<const char* const> words) {
  // Generated scenarios spell the word exactly, which saves making the list.
  if (const auto* const written = value.json().get_ptr<const std::string*>()) {
    for (std::size_t i = 0; i < words.size(); ++i) {
      if (*written == words[i]) return i;
    }
  }
  return value.choice(std::vector<std::string>(words.begin(), words.end()));
}

}  // namespace lockstep::sim::key
