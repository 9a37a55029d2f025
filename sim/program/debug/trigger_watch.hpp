// Finds the event of a trigger, such as "any becomes leader", in the lines of a trace.
#pragma once

#include <cstdint>
#include <set>
#include <string>

#include "sim/world/faults/triggers.hpp"
#include "sim/world/trace/step.hpp"

namespace lockstep::sim::debugger {

class TriggerWatch {
 public:
  TriggerWatch(const Trigger& trigger, std::uint32_t nodes);
  TriggerWatch(const TriggerWatch&) = delete;
  TriggerWatch& operator=(const TriggerWatch&) = delete;

  // Must see every line from the start of the run.
  [[nodiscard]] bool matches(const TraceLine& line);

 private:
  Scenario scenario_;  // has one fault, which waits for the trigger
  Triggers triggers_{scenario_};
  std::set<std::string> roles_;  // Triggers refers to each node's previous role
};

}  // namespace lockstep::sim::debugger
