#include "sim/program/maelstrom/nemesis.hpp"

#include <algorithm>
#include <map>

#include "core/base/random.hpp"

namespace lockstep::sim::maelstrom {

namespace {

using Names = std::vector<std::string>;

Json slice(const Names& names, std::size_t from, std::size_t to) {
  return Names(names.data() + from, names.data() + to);
}

// Each node reaches only its neighbours in a ring, which are a different majority for each node.
std::vector<Json> majority_ring(const Names& nodes) {
  const std::size_t count = nodes.size(), reach = (count / 2 + 1) / 2;
  std::vector<Json> cuts;
  for (std::size_t node = 0; node + reach + 1 < count; ++node) {
    cuts.push_back(
        Json::array({slice(nodes, node, node + 1),
                     slice(nodes, node + reach + 1, std::min(count, node + count - reach))}));
  }
  return cuts;
}

// The groups of each `partition` fault that a random shape consists of. `nodes` is in random order.
std::vector<Json> partition_cuts(const Names& nodes, Random& random) {
  constexpr std::size_t largest_ring = 32;  // its description grows with the square of its size
  const std::size_t count = nodes.size();
  const auto two_sides = [&](std::size_t split, std::size_t end) {
    return std::vector<Json>(1, Json::array({slice(nodes, 0, split), slice(nodes, split, end)}));
  };
  switch (random.below(count < 3 ? 1 : count == 3 ? 3 : count > largest_ring ? 4 : 5)) {
    case 0: return two_sides(1, count);
    case 1: return two_sides(count / 2, count);
    case 2: return two_sides(count / 2, count - 1);  // the last node reaches both sides
    case 3: return two_sides((count - 1) / 3, count);
    default: return majority_ring(nodes);
  }
}

// As in Jepsen, each partition and each gap lasts for up to twice the interval.
void add_partitions(const Nemesis& nemesis, Names nodes, Random& random,
                    std::multimap<Duration, Json>& by_time) {
  const auto up_to = [&](Duration most) {
    return milliseconds(1 + random.between(0, most.ns() / milliseconds(1).ns()));
  };
  const Duration limit = nemesis.time_limit, first = up_to(std::min(nemesis.interval, limit / 10));
  for (Duration at = first; at < limit; at = at + up_to(nemesis.interval * 2)) {
    Duration length = std::min(up_to(nemesis.interval * 2), limit - at);
    // Otherwise the clients of a short test would hardly ever see the network heal.
    if (at == first && at + length == limit && random.below(2) == 0) length = length * 3 / 4;
    random.shuffle(nodes);
    for (const Json& groups : partition_cuts(nodes, random))
      by_time.emplace(at,
                      Json{{"at", to_text(at)}, {"partition", groups}, {"for", to_text(length)}});
    at = at + length;
  }
}

// `nodes` is in random order.
Json fault_action(const std::string& kind, const Names& nodes, Random& random) {
  if (kind == "lose" || kind == "duplicate") return {{kind, "1/5"}};
  if (kind == "reorder") return {{kind, {{"ratio", "1/3"}, {"by", "500 ms"}}}};
  if (kind == "clock") {
    const std::string sign = random.below(2) == 0 ? "-" : "";
    const std::string jump = sign + to_text(milliseconds(random.between(1, 500)));
    return {{kind, {{"who", nodes.front()}, {"jump", jump}}}};
  }
  const std::size_t victims = random.below(2) == 0 ? 1 : 1 + random.below(nodes.size());
  return {{kind == "kill" ? "crash" : "pause", slice(nodes, 0, victims)}};
}

}  // namespace

const std::vector<std::string>& nemesis_names() {
  static const Names names{"partition", "kill", "pause", "lose", "duplicate", "reorder", "clock"};
  return names;
}

Json generate_faults(const Nemesis& nemesis, std::uint64_t seed) {
  Random random(mix_seed(seed, 1));
  // In a short test, the first fault still starts and ends while clients make requests.
  const Duration longest = std::min(nemesis.interval * 2, nemesis.time_limit * 2 / 5);
  const auto span = [&] {
    const std::int64_t most = longest.ns() / milliseconds(1).ns();
    return milliseconds(1 + random.between(most / 10, most * 9 / 10));
  };
  Names nodes;
  while (nodes.size() < nemesis.nodes) nodes.push_back("n" + std::to_string(nodes.size() + 1));
  std::multimap<Duration, Json> by_time;
  for (const std::string& kind : nemesis.kinds) {
    if (kind == "partition") {
      if (nodes.size() > 1) add_partitions(nemesis, nodes, random, by_time);
      continue;
    }
    for (Duration at = span(); at < nemesis.time_limit; at = at + span()) {
      random.shuffle(nodes);
      Json& fault = by_time.emplace(at, Json{{"at", to_text(at)}})->second;
      fault.update(fault_action(kind, nodes, random));
      const Duration length = std::min(span(), nemesis.time_limit - at);
      if (kind != "clock") fault["for"] = to_text(length);
      at = at + length;
    }
  }
  Json faults = Json::array();
  for (auto& [at, fault] : by_time) faults.push_back(std::move(fault));
  return faults;
}

}  // namespace lockstep::sim::maelstrom
