// Everything that the nodes of one run share: clients, services and findings.
#pragma once

#include <chrono>
#include <cstdint>
#include <memory>
#include <set>

#include "sim/maelstrom/clients.hpp"
#include "sim/maelstrom/scratch_directory.hpp"
#include "sim/maelstrom/services.hpp"
#include "sim/scenario/scenario.hpp"

namespace lockstep::sim::maelstrom {

struct Testbed {
  Testbed(const Scenario& scenario, Settings given);

  [[nodiscard]] std::unique_ptr<supervisor::Process> start_program(std::uint64_t seed) const;
  [[nodiscard]] bool is_over() const;
  // Checks the history, unless a node has failed, and computes the metrics.
  void judge();

  // Maelstrom counts nodes from 0 and the simulator counts from 1. So that all other nodes have the
  // same name in both, Maelstrom's n0 is the simulator's last node.
  [[nodiscard]] std::uint32_t node_of(NodeId id) const { return id.value() % settings.nodes; }
  [[nodiscard]] NodeId id_of(std::uint32_t node) const {
    return NodeId(node == 0 ? settings.nodes : node);
  }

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
};

}  // namespace lockstep::sim::maelstrom
