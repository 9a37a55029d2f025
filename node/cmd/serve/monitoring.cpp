#include "node/cmd/serve/monitoring.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "sim/base/json_tree.hpp"
#include "sim/hosted/definition.hpp"

namespace lockstep::serve {
namespace {

// Empty if the node is ready.
std::string obstacle_of(const NodeStatus& status, const sim::Scenario& scenario) {
  if (!status.exclusion.empty()) return status.exclusion;
  if (status.is_disk_stalled) return "a write to the log does not finish; check the disk";
  const hosted::Definition* const definition = hosted::definition_of(scenario);
  const bool needs_majority =
      definition == nullptr || definition->description().fuzzing.needs_majority;
  const auto reached = 1 + std::ranges::count(status.peers, true, &net::PeerStatus::connected);
  if (!needs_majority || reached > scenario.nodes / 2) return {};
  return fmt::format("this node reaches {} of {} nodes, which is no majority; start the others",
                     reached, scenario.nodes);
}

}  // namespace

net::HttpResponse readiness_of(const NodeStatus& status, const sim::Scenario& scenario) {
  const std::string obstacle = obstacle_of(status, scenario);
  net::HttpResponse response;
  response.status = obstacle.empty() ? 200 : 503;
  response.body =
      fmt::format(R"({{"ready":{},"node":{},"role":{}{}}})"
                  "\n",
                  obstacle.empty(), status.node.value(), hosted::json_string(status.role.name),
                  obstacle.empty() ? "" : R"(,"reason":)" + hosted::json_string(obstacle));
  return response;
}

void add_metrics(const NodeStatus& status, const sim::Scenario& scenario, node::Exposition& out) {
  const auto single = [&](std::string_view name, std::string_view help, std::uint64_t value,
                          std::string_view labels = {}) {
    out.metric(name, name.ends_with("_total") ? "counter" : "gauge", help);
    out.value(static_cast<double>(value), labels);
  };
  single("lockstep_serve_info", "The node's ID, protocol and current role.", 1,
         fmt::format(R"(node="{}",protocol="{}",role="{}")", status.node.value(),
                     node::label_text(scenario.protocol), node::label_text(status.role.name)));
  single("lockstep_serve_ready", "1 if /readyz answers 200.",
         obstacle_of(status, scenario).empty() ? 1 : 0);
  single("lockstep_serve_term", "The state machine's term.", status.role.term);
  single("lockstep_serve_commit", "The state machine's commit index.", status.role.commit);
  single("lockstep_serve_steps_total", "Steps of the state machine.", status.steps);
  single("lockstep_serve_recovered_records", "Records read at the start.",
         status.recovered_records);
  single("lockstep_serve_records_total", "Records made durable.", status.written_records);
  single("lockstep_serve_log_bytes", "Size of the log on disk.", status.log_bytes);
  out.metric("lockstep_serve_sync_seconds", "histogram", "Time to write and sync a batch.");
  out.value(status.sync_times);

  const auto by_peer = [&](std::string_view name, std::string_view help, auto member) {
    out.metric(name, name.ends_with("_total") ? "counter" : "gauge", help);
    for (const net::PeerStatus& peer : status.peers)
      out.value(static_cast<double>(peer.*member), fmt::format(R"(peer="{}")", peer.id.value()));
  };
  using Peer = net::PeerStatus;
  by_peer("lockstep_serve_peer_connected", "1 if connected to the peer.", &Peer::connected);
  by_peer("lockstep_serve_peer_sent_bytes_total", "Bytes sent to the peer.", &Peer::sent_bytes);
  by_peer("lockstep_serve_peer_received_bytes_total", "Bytes received from the peer.",
          &Peer::received_bytes);
  by_peer("lockstep_serve_peer_queued_bytes", "Bytes that wait for the peer.", &Peer::queued_bytes);
  by_peer("lockstep_serve_peer_dropped_messages_total", "Messages for the peer that were dropped.",
          &Peer::dropped_messages);
}

}  // namespace lockstep::serve
