// The neighbours that the broadcast workload suggests to the nodes.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "sim/hosted/maelstrom/settings.hpp"

namespace lockstep::sim::maelstrom {

// The default comes first.
[[nodiscard]] const std::vector<std::string>& topology_names();
// An object with the list of neighbours for each node's name.
[[nodiscard]] Body make_topology(const std::string& name, std::uint32_t nodes);
// The chosen topology, with the names that the settings give to the nodes.
[[nodiscard]] Body make_topology(const Settings& settings);

}  // namespace lockstep::sim::maelstrom
