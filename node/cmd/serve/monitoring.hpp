// The health and the metrics of a generic node.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "net/http/server.hpp"
#include "net/transport/transport.hpp"
#include "node/telemetry/exposition.hpp"
#include "sim/scenario/scenario.hpp"
#include "sim/world/encoded_machine.hpp"

namespace lockstep::serve {

// Counts are since the start of the process.
struct NodeStatus {
  NodeId node;
  sim::EncodedRole role = {};
  std::vector<net::PeerStatus> peers = {};
  std::string exclusion = {};  // as in DirectoryGuard
  bool is_disk_stalled = false;
  std::uint64_t steps = 0, recovered_records = 0, written_records = 0, log_bytes = 0;
  node::Histogram sync_times = {};
};

// Status 200 if nothing that the node can see keeps it from serving, and 503 otherwise.
[[nodiscard]] net::HttpResponse readiness_of(const NodeStatus& status,
                                             const sim::Scenario& scenario);
void add_metrics(const NodeStatus& status, const sim::Scenario& scenario, node::Exposition& out);

}  // namespace lockstep::serve
