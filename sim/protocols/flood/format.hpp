// What a scenario may say of the flooding search: its network, its files and what is asked of whom.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "core/flood/config.hpp"
#include "core/flood/requests.hpp"
#include "sim/scenario/formats.hpp"
#include "sim/scenario/reader.hpp"
#include "sim/scenario/scenario.hpp"
#include "sim/scenario/topology/topology.hpp"

namespace lockstep::sim {

// What a peer does besides, or in place of, what it should.
struct Mischief {
  bool false_hits = false;   // says that it has whatever is asked for
  bool bad_chunks = false;   // sends other bytes than those asked for
  bool ignores_ttl = false;  // passes queries on as far as they go
  std::uint32_t storm = 0;   // queries with fresh ids a second, to every neighbour
  bool free_rides = false;   // answers no query with its own files
  friend bool operator==(const Mischief&, const Mischief&) = default;

  // Free riding breaks no rule of the protocol.
  [[nodiscard]] bool is_malicious() const { return *this != Mischief{.free_rides = true}; }
};

struct FloodSettings {
  flood::Config machine;
  Topology topology;
  std::vector<std::pair<NodeId, Mischief>> rogues;
};

// A file that is there when the run begins.
struct FloodFile {
  std::string title;
  std::uint64_t size = 0;
  std::vector<NodeId> on;
};
struct FloodOrder {
  Instant at;
  NodeId node;
  flood::Request request;
  bool is_generated = false;  // by the workload
};
struct FloodSetup {
  std::vector<FloodFile> files;
  std::vector<FloodOrder> orders;  // by time
};

[[nodiscard]] ProtocolFormat flood_format();
[[nodiscard]] RuleTable flood_rule_table();

// From the texts a Scenario keeps. They include what its workload generates.
[[nodiscard]] FloodSettings flood_settings(const Scenario& scenario);
[[nodiscard]] FloodSetup flood_setup(const Scenario& scenario);
// Throws ScenarioError where a file of links does not serve.
[[nodiscard]] Graph flood_graph(const Scenario& scenario, const Topology& topology);
// The bytes of a file: drawn from the scenario's seed and its name.
[[nodiscard]] std::string content_of(const FloodFile& file, std::uint64_t seed);

}  // namespace lockstep::sim
