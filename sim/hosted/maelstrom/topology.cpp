#include "sim/hosted/maelstrom/topology.hpp"

namespace lockstep::sim::maelstrom {

namespace {

// REQUIRES: low < high.
bool are_neighbours(const std::string& name, std::uint32_t nodes, std::uint32_t low,
                    std::uint32_t high) {
  if (name == "total") return true;
  if (name == "line") return high == low + 1;
  if (name == "grid") {
    std::uint32_t side = 1;
    while (side * side < nodes) ++side;
    return high == low + side || (high == low + 1 && high % side != 0);
  }
  const std::uint32_t children = name == "tree4" ? 4 : name == "tree3" ? 3 : 2;
  return (high - 1) / children == low;
}

}  // namespace

const std::vector<std::string>& topology_names() {
  static const std::vector<std::string> names{"grid",  "line",  "total", "tree",
                                              "tree2", "tree3", "tree4"};
  return names;
}

Body make_topology(const std::string& name, std::uint32_t nodes) {
  Settings settings;
  settings.topology = name;
  settings.nodes = nodes;
  return make_topology(settings);
}

Body make_topology(const Settings& settings) {
  Body topology;
  for (std::uint32_t high = 0; high < settings.nodes; ++high) {
    topology[settings.name_of(high)] = Body::array();
    for (std::uint32_t low = 0; low < high; ++low) {
      if (!are_neighbours(settings.topology, settings.nodes, low, high)) continue;
      topology[settings.name_of(low)].push_back(settings.name_of(high));
      topology[settings.name_of(high)].push_back(settings.name_of(low));
    }
  }
  return topology;
}

}  // namespace lockstep::sim::maelstrom
