// Where the endpoints of a scenario stand in SimGrid: on a platform of ours, made from latencies,
// regions and a bandwidth, or on one from a file.
#pragma once

#include <simgrid/s4u.hpp>

#include <cstdint>
#include <string>
#include <vector>

#include "sim/scenario/scenario.hpp"
#include "sim/world/fabric/layout.hpp"

namespace lockstep::sim {

inline constexpr double simgrid_unlimited = 1e15;  // bytes a second: a link that no flow can fill

// The one of this process; SimGrid forbids a second one and owns it until the exit.
[[nodiscard]] simgrid::s4u::Engine& simgrid_engine();

struct SimGridPlatform {
  std::vector<simgrid::s4u::Host*> hosts;             // by endpoint
  std::vector<simgrid::s4u::SplitDuplexLink*> links;  // each endpoint's own; none from a file
};
// One star of hosts a region, one link a direction between two regions. `file` is the scenario's,
// for errors.
[[nodiscard]] SimGridPlatform build_platform(const Layout& layout, const std::string& file);
// Nodes, then clients, stand on the hosts that the scenario names, or on those of the platform in
// the order of its file, starting over at the end. Throws ScenarioError: with SimGrid's own words
// where it does not take the file, with ours where the file has what is not simulated.
[[nodiscard]] SimGridPlatform load_platform(const Scenario& scenario, const Endpoints& endpoints);
// Throws as load_platform() would; nothing where the scenario names no platform.
void judge_simgrid_platform(const Scenario& scenario);

// From one host to another one, as its links were when it was asked for.
struct Way {
  std::vector<simgrid::s4u::Link*> links;
  double latency = 0;                    // seconds; on some platforms more than …
  double links_latency = 0;              // … that of the links
  double bandwidth = simgrid_unlimited;  // bytes a second, of the narrowest link
};
[[nodiscard]] Way way_between(const simgrid::s4u::Host& from, const simgrid::s4u::Host& to);
// A profile of the platform has changed a link of it since.
[[nodiscard]] bool has_changed(const Way& way);

}  // namespace lockstep::sim
