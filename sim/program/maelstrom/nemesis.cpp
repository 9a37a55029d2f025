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

// One node alone, a minority and a majority, or two sides with one node that reaches both.
Json partition_groups(const Names& nodes, Random& random) {
  const std::size_t count = nodes.size(), shape = random.below(count > 2 ? 3 : 1);
  const std::size_t split = shape == 0 ? 1 : count / 2;
  return Json::array({slice(nodes, 0, split), slice(nodes, split, shape == 2 ? count - 1 : count)});
}

// `nodes` is in random order.
Json fault_action(const std::string& kind, const Names& nodes, Random& random) {
  if (kind == "partition") return {{"partition", partition_groups(nodes, random)}};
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
    if (kind == "partition" && nodes.size() < 2) continue;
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
