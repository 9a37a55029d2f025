#include "sim/search/twins/twins_space.hpp"

#include <algorithm>
#include <bit>
#include <utility>
#include <vector>

#include "core/base/random.hpp"
#include "sim/search/twins/natural.hpp"
#include "sim/world/random_faults/stage.hpp"

namespace lockstep::sim {
namespace {

// An index is a mixed-radix number. Removes and returns its lowest digit.
std::uint32_t take_digit(Natural& index, std::uint32_t radix) {
  return static_cast<std::uint32_t>(index.divide(radix).saturated());
}

// A pseudorandom permutation of 0..size-1: a Feistel network, repeated until the result is in
// range.
std::uint64_t permuted(std::uint64_t number, std::uint64_t size, std::uint64_t seed) {
  const auto half = (std::bit_width(size) + 1) / 2;
  const std::uint64_t mask = (std::uint64_t{1} << half) - 1;
  do {
    std::uint64_t left = number >> half, right = number & mask;
    for (std::uint64_t round = 0; round < 8; ++round)
      left = std::exchange(right, left ^ (mix_seed(seed, round, right) & mask));
    number = (left << half) | right;
  } while (number >= size);
  return number;
}

// Twenty further digits make the bias of the remainder negligible.
Natural random_below(const Natural& size, std::uint64_t seed) {
  Random random(seed);
  std::string digits(size.text().size() + 20, '0');
  for (char& digit : digits) digit = static_cast<char>('0' + random.below(10));
  return Natural::parse(digits).divide(size);
}

}  // namespace

struct TwinsSpace::Numbering {
  explicit Numbering(TwinsSweep of) : settings(std::move(of)) {
    for (std::uint32_t node = 1; node <= settings.nodes; ++node) {
      copies.push_back(node_name(node));
      if (node <= settings.twins) copies.push_back(node_name(node) + "'");
    }
    stirling.assign(copies.size() + 1, std::vector<Natural>(settings.partitions + 1));
    stirling[0][0] = 1;
    for (std::size_t n = 1; n <= copies.size(); ++n) {
      for (std::uint32_t k = 1; k <= settings.partitions; ++k)
        stirling[n][k] = stirling[n - 1][k - 1] + stirling[n - 1][k] * k;
    }
    partitions = stirling.back().back();
    per_round = partitions.power(settings.phases.size() + 1) * leaders();
    scenarios = per_round.power(settings.is_static ? 1 : settings.rounds) * restarts();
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
  [[nodiscard]] Json partition(Natural index) const {
    std::vector<std::uint32_t> group_of(copies.size());
    std::uint32_t k = settings.partitions;
    for (std::size_t n = copies.size(); n-- > 0;) {
      if (index < stirling[n][k - 1]) {
        group_of[n] = --k;
      } else {
        index -= stirling[n][k - 1];
        group_of[n] = take_digit(index, k);
      }
    }
    Json groups = Json::array();
    for (std::size_t n = 0; n < copies.size(); ++n) groups[group_of[n]].push_back(copies[n]);
    return groups;
  }

  [[nodiscard]] Json round(Natural index) const {
    Json entry = Json::object();
    if (settings.leaders != TwinsSweep::Leaders::unchanged)
      entry["leader"] = node_name(1 + take_digit(index, leaders()));
    if (settings.partitions == 1) return entry;
    entry["partition"] = partition(index.divide(partitions));
    for (const std::string& phase : settings.phases)
      entry["phases"][phase] = partition(index.divide(partitions));
    return entry;
  }

  [[nodiscard]] std::vector<Json> rounds(Natural index) const {
    std::vector<Json> entries;
    for (std::uint32_t r = 0; r < settings.rounds; ++r) {
      const bool held = settings.is_static && r > 0;
      entries.push_back(held ? entries.front() : round(index.divide(per_round)));
    }
    if (index < 1) return entries;
    const auto restart = take_digit(index, restarts()) - 1;
    entries[1 + restart / settings.twins]["wipe"].push_back(
        node_name(1 + restart % settings.twins) + "'");
    return entries;
  }

  TwinsSweep settings;
  std::vector<std::string> copies;
  std::vector<std::vector<Natural>> stirling;  // [n][k]: the partitions of n copies into k groups
  Natural partitions, per_round, scenarios;
};

TwinsSpace::TwinsSpace(const TwinsSweep& settings)
    : numbering_(std::make_shared<Numbering>(settings)) {}

std::string TwinsSpace::partitions() const { return numbering_->partitions.text(); }
std::string TwinsSpace::per_round() const { return numbering_->per_round.text(); }
std::string TwinsSpace::scenarios() const { return numbering_->scenarios.text(); }

bool TwinsSpace::contains(const std::string& index) const {
  return !index.empty() && index.find_first_not_of("0123456789") == std::string::npos &&
         Natural::parse(index) < numbering_->scenarios;
}

std::uint64_t TwinsSpace::selected() const {
  return std::min(numbering_->settings.sample.value_or(UINT64_MAX),
                  numbering_->scenarios.saturated());
}

std::string TwinsSpace::index_of(std::uint64_t place, std::uint64_t seed) const {
  const std::uint64_t size = numbering_->scenarios.saturated();
  if (selected() == size) return std::to_string(place);
  if (size < UINT64_MAX) return std::to_string(permuted(place, size, seed));
  return random_below(numbering_->scenarios, mix_seed(seed, place)).text();
}

Json TwinsSpace::scenario(Json base, const std::string& index) const {
  base.erase("twins");
  for (std::uint32_t node = 1; node <= numbering_->settings.twins; ++node)
    base["twins"].push_back(node_name(node));
  std::vector<Json> entries = numbering_->rounds(Natural::parse(index));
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
