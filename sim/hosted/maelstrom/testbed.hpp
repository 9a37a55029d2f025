// Everything that the nodes of one run share: clients, services and findings.
#pragma once

#include <chrono>
#include <cstdint>
#include <memory>
#include <set>

#include "sim/hosted/maelstrom/clients.hpp"
#include "sim/hosted/maelstrom/scratch_directory.hpp"
#include "sim/hosted/maelstrom/services.hpp"
#include "sim/scenario/scenario.hpp"

namespace lockstep::sim::maelstrom {

struct Testbed {
  Testbed(const Scenario& scenario, Settings given);

  [[nodiscard]] std::unique_ptr<supervisor::Process> start_program(std::uint64_t seed) const;
  [[nodiscard]] bool is_over() const;
  // Checks the history, unless a node has failed, and computes the metrics.
  void judge();

  [[nodiscard]] std::uint32_t node_of(NodeId id) const { return settings.node_of(id); }
  [[nodiscard]] NodeId id_of(std::uint32_t node) const { return settings.id_of(node); }

  Settings settings;
  ScratchDirectory directory;
  Random random;
  Duration epoch;
  Latency service_latency;
  std::unique_ptr<Workload> workload;
  Clients clients;
  Services services;
  std::chrono::steady_clock::time_point real_start = std::chrono::steady_clock::now();

  Instant now;                       // the simulator's time, which clock faults do not change
  Instant earliest_end;              // leaves time to detect an endless loop
  std::set<std::uint32_t> starting;  // the first requests wait for these nodes
  std::uint64_t delivered = 0, server_messages = 0;
  bool repeatable = true;
  Findings findings;
  bool has_threads = false;
  std::uint64_t preemptions = 0;
  std::optional<Message> unanswered;  // the first message that a service ignored
};

}  // namespace lockstep::sim::maelstrom
