#include "sim/search/twins_space.hpp"

#include <algorithm>
#include <boost/multiprecision/cpp_int.hpp>
#include <utility>
#include <vector>

#include "core/base/random.hpp"
#include "sim/fuzz/stage.hpp"

namespace lockstep::sim {
namespace {

using Count = boost::multiprecision::number<boost::multiprecision::cpp_int_backend<>,
                                            boost::multiprecision::et_off>;

// Boost would read a leading zero as the mark of an octal number.
Count from_decimal(const std::string& digits) {
  return Count(digits.substr(std::min(digits.find_first_not_of('0'), digits.size() - 1)));
}

// Removes and returns the lowest digit of a mixed-radix number.
Count take_digit(Count& number, const Count& radix) {
  Count digit = number % radix;
  number /= radix;
  return digit;
}

std::uint32_t take_small_digit(Count& number, std::uint32_t radix) {
  return take_digit(number, radix).convert_to<std::uint32_t>();
}

// A pseudorandom permutation of 0..size-1: a Feistel network with cycle walking (Black and Rogaway,
// "Ciphers with arbitrary finite domains", 2002).
Count permuted(Count number, const Count& size, std::uint64_t seed) {
  const auto half = static_cast<unsigned>(msb(size) / 2 + 1);
  const Count mask = (Count(1) << half) - 1;
  do {
    Count left = number >> half, right = number & mask;
    for (std::uint64_t round = 0; round < 8; ++round) {
      const auto key = mix_seed(seed, round, (right & UINT64_MAX).convert_to<std::uint64_t>());
      Count noise;
      for (unsigned bits = 0; bits < half; bits += 64) noise = (noise << 64) | mix_seed(key, bits);
      left ^= noise & mask;
      left.swap(right);
    }
    number = (left << half) | right;
  } while (number >= size);
  return number;
}

}  // namespace

struct TwinsSpace::Numbering {
  explicit Numbering(TwinsSweep of) : settings(std::move(of)) {
    for (std::uint32_t node = 1; node <= settings.nodes; ++node) {
      copies.push_back(node_name(node));
      if (node <= settings.twins) copies.push_back(node_name(node) + "'");
    }
    stirling.assign(copies.size() + 1, std::vector<Count>(settings.partitions + 1));
    stirling[0][0] = 1;
    for (std::size_t n = 1; n <= copies.size(); ++n) {
      for (std::uint32_t k = 1; k <= settings.partitions; ++k)
        stirling[n][k] = stirling[n - 1][k - 1] + stirling[n - 1][k] * k;
    }
    partitions = stirling.back().back();
    per_round = pow(partitions, static_cast<unsigned>(settings.phases.size() + 1)) * leaders();
    scenarios = pow(per_round, settings.is_static ? 1 : settings.rounds) * restarts();
  }

  [[nodiscard]] std::uint32_t leaders() const {
    if (settings.leaders == TwinsSweep::Leaders::unchanged) return 1;
    return settings.leaders == TwinsSweep::Leaders::all ? settings.nodes : settings.twins;
  }
  // No restart, or that of any second copy in any round but the first.
  [[nodiscard]] std::uint32_t restarts() const {
    return settings.restarts ? 1 + settings.twins * (settings.rounds - 1) : 1;
  }

  // Follows the recurrence backwards: the last copy either begins group k, or joins one of k
  // groups.
  [[nodiscard]] Json partition(Count index) const {
    std::vector<std::uint32_t> group_of(copies.size());
    std::uint32_t k = settings.partitions;
    for (std::size_t n = copies.size(); n-- > 0;) {
      if (index < stirling[n][k - 1]) {
        group_of[n] = --k;
      } else {
        index -= stirling[n][k - 1];
        group_of[n] = take_small_digit(index, k);
      }
    }
    Json groups = Json::array();
    for (std::size_t n = 0; n < copies.size(); ++n) groups[group_of[n]].push_back(copies[n]);
    return groups;
  }

  [[nodiscard]] Json round(Count index) const {
    Json entry = Json::object();
    if (settings.leaders != TwinsSweep::Leaders::unchanged)
      entry["leader"] = node_name(1 + take_small_digit(index, leaders()));
    if (settings.partitions == 1) return entry;
    entry["partition"] = partition(take_digit(index, partitions));
    for (const std::string& phase : settings.phases)
      entry["phases"][phase] = partition(take_digit(index, partitions));
    return entry;
  }

  [[nodiscard]] std::vector<Json> rounds(Count index) const {
    std::vector<Json> entries;
    for (std::uint32_t r = 0; r < settings.rounds; ++r) {
      const bool held = settings.is_static && r > 0;
      entries.push_back(held ? entries.front() : round(take_digit(index, per_round)));
    }
    if (index == 0) return entries;
    const auto restart = index.convert_to<std::uint32_t>() - 1;
    entries[1 + restart / settings.twins]["wipe"].push_back(
        node_name(1 + restart % settings.twins) + "'");
    return entries;
  }

  TwinsSweep settings;
  std::vector<std::string> copies;
  std::vector<std::vector<Count>> stirling;  // [n][k]: the partitions of n copies into k groups
  Count partitions, per_round, scenarios;
};

TwinsSpace::TwinsSpace(const TwinsSweep& settings)
    : numbering_(std::make_shared<Numbering>(settings)) {}

std::string TwinsSpace::partitions() const { return numbering_->partitions.str(); }
std::string TwinsSpace::per_round() const { return numbering_->per_round.str(); }
std::string TwinsSpace::scenarios() const { return numbering_->scenarios.str(); }

bool TwinsSpace::contains(const std::string& index) const {
  return !index.empty() && index.find_first_not_of("0123456789") == std::string::npos &&
         from_decimal(index) < numbering_->scenarios;
}

std::uint64_t TwinsSpace::selected() const {
  const Count limit = numbering_->settings.sample.value_or(UINT64_MAX);
  return std::min(limit, numbering_->scenarios).convert_to<std::uint64_t>();
}

std::string TwinsSpace::index_of(std::uint64_t place, std::uint64_t seed) const {
  const auto& sample = numbering_->settings.sample;
  if (!sample || *sample >= numbering_->scenarios) return std::to_string(place);
  return permuted(place, numbering_->scenarios, seed).str();
}

Json TwinsSpace::scenario(Json base, const std::string& index) const {
  base.erase("twins");
  for (std::uint32_t node = 1; node <= numbering_->settings.twins; ++node)
    base["twins"].push_back(node_name(node));
  std::vector<Json> entries = numbering_->rounds(from_decimal(index));
  for (auto entry = entries.begin(); entry != entries.end();) {
    const auto next =
        std::find_if(entry + 1, entries.end(), [&](const Json& other) { return other != *entry; });
    if (next - entry > 1) (*entry)["repeat"] = next - entry;
    base["rounds"].push_back(std::move(*entry));
    entry = next;
  }
  return base;
}

}  // namespace lockstep::sim
