// Reduces a run to abstract situations, without any knowledge of the protocol.
//
// An abstract step consists of the node's role, the types of its event and effects, and how each
// field compares with the last field of that name that the node has sent or written. For example:
// "received accept with a lower ballot and another value, and sent reject". A situation is an
// abstract step, or two that one node takes in a row.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "sim/base/json_tree.hpp"
#include "sim/hosted/step_observer.hpp"
#include "sim/search/guided/recipe.hpp"

namespace lockstep::sim::guided {

struct Observation {
  std::map<std::uint64_t, Moment> situations;  // by hash, each with its first occurrence
  std::set<Duration> timeouts;                 // of the timers that were set, rounded
};

class Observer final : private hosted::StepObserver {
 public:
  explicit Observer(std::uint32_t nodes) : nodes_(nodes) {}

  [[nodiscard]] const Observation& observation() const { return observation_; }

 private:
  struct Node {
    std::map<std::string, hosted::JsonTree> fields;  // survives a restart
    std::uint64_t previous_step = 0;
  };

  void stepped(Instant now, NodeId node, const hosted::Machine& machine, const hosted::Event& event,
               const hosted::Effects& effects) override;

  std::vector<Node> nodes_;
  Observation observation_;
  std::uint32_t steps_ = 0;
};

}  // namespace lockstep::sim::guided
