// Triggers: which faults of a scenario wait for an event, and whether a step of a node is one.
#pragma once

#include <vector>

#include "sim/scenario/scenario.hpp"
#include "sim/world/faults/message_kind.hpp"

namespace lockstep::sim {

// What a step or a crash of a node came to.
struct NodeChange {
  std::uint32_t node = 0;  // from 0
  std::string_view role = "down";
  std::uint64_t commit = 0;
  bool started = false;
  MessageKind received = {};
  std::vector<MessageKind> sent = {};
};

class Triggers {
 public:
  explicit Triggers(const Scenario& scenario);  // which outlives it

  [[nodiscard]] bool none() const { return waiting_.empty(); }
  [[nodiscard]] bool may_fire(Instant now) const;  // some, now or later
  // The faults that are set off, in the order of the file.
  [[nodiscard]] std::vector<const Fault*> changed(Instant now, const NodeChange& change);
  [[nodiscard]] const Fault* struck(Instant now, const Fault& fault);  // null: none
  // A line for each whose event has not come.
  [[nodiscard]] std::vector<std::string> unfired() const;

 private:
  struct Waiting {
    const Fault* fault;
    std::size_t place;
    std::uint32_t fired = 0;
    bool fires(Instant now);
  };
  struct Before {
    std::string_view role = "down";
    std::uint64_t commit = 0;
  };
  static bool is_event(const Trigger& trigger, const Before& before, const NodeChange& change);

  std::vector<Waiting> waiting_;
  std::vector<Before> nodes_;
};

}  // namespace lockstep::sim
