// Events that nodes tell of themselves, whatever their protocol, and what happened in a cluster in
// one order: these events and the crashes of its nodes.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "sim/world/trace/step.hpp"

namespace lockstep::processes {

struct NodeEvent {
  Instant at;
  std::uint32_t node = 0;  // its place, from 0
  std::uint64_t term = 0;
  std::string kind, text;
  std::uint64_t number = 0;  // its place among the events of that node, from 1
  std::uint64_t about = 0;   // id of the node it is about; 0: nobody
  std::string reason = {};   // of "stepped_down": the name of a raft::StepDown
};

// An event, or a crash of its node.
struct Happening {
  NodeEvent event;
  bool crash = false;
};

// Every node's own in the order given; among nodes by instant, and of one instant the lower rank
// first; a crash before all. What came before time 0 counts as of time 0. Instants of nodes are
// exact to the millisecond.
[[nodiscard]] std::vector<Happening> in_order(std::vector<NodeEvent> events,
                                              const std::vector<sim::TracedFault>& faults,
                                              std::uint32_t nodes,
                                              int (*rank)(const NodeEvent& event));

// A line of the trace.
[[nodiscard]] sim::TracedStep step_of(const NodeEvent& event, const std::string& role,
                                      std::uint64_t number);

}  // namespace lockstep::processes
