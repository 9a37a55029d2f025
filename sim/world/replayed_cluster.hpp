// The state machines and the checker of one protocol, as a replay sees them.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "core/journal/format.hpp"
#include "sim/check/history.hpp"
#include "sim/world/trace/step.hpp"

namespace lockstep::sim {

class ReplayedCluster {
 public:
  virtual ~ReplayedCluster() = default;

  // Decodes the event to which the calls below refer. Returns false if the bytes are no event.
  [[nodiscard]] virtual bool decode(std::string_view event) = 0;

  // These construct a node's state machine, and return false if the journal does not describe one.
  [[nodiscard]] virtual bool start(Instant at, const journal::Header& header) = 0;
  [[nodiscard]] virtual bool restore(const journal::Header&, std::string_view /*checkpoint*/) {
    return false;
  }
  virtual void stop(Instant at, NodeId node) = 0;

  // Returns the digest of the effects. `now` is the node's own time; `at` is the replay's.
  [[nodiscard]] virtual std::uint64_t step(NodeId node, Instant now) = 0;
  // Returns the violations of the latest step, of which `step` has the time and the message ids.
  [[nodiscard]] virtual std::vector<Violation> check_step(const TracedStep& step, Instant now) = 0;

  virtual void trace_role(TracedStep& step) const = 0;
  virtual void trace_input(TracedStep& step) const = 0;
  virtual void trace_output(TracedStep& step) const = 0;

  // True if the checker is valid only as long as it has seen every step of every node.
  [[nodiscard]] virtual bool needs_all_steps() const { return true; }
  // True if the event starts the node with more than the scenario's initial records.
  [[nodiscard]] virtual bool starts_with_data(NodeId) const { return false; }
  // True if the steps so far show that the node does not belong to the cluster of the others.
  [[nodiscard]] virtual bool is_foreign(NodeId) const { return false; }
  // As stop(), for a node that was not shut down on purpose. Returns the resulting violations.
  [[nodiscard]] virtual std::vector<Violation> crash(Instant at, NodeId node) {
    stop(at, node);
    return {};
  }
  // False if the event is for a second state machine of the node, whose state is unknown.
  [[nodiscard]] virtual bool can_step(NodeId) const { return true; }
  // Takes the place of step() for such an event.
  virtual void skip(NodeId) {}
  // What the replay has not checked, one sentence each.
  struct Omission {
    std::string text;
    bool prevents_pass = false;
  };
  [[nodiscard]] virtual std::vector<Omission> omissions() const { return {}; }
  // After this, the checker is told nothing.
  void stop_checking() { checks_ = false; }
  [[nodiscard]] bool checks() const { return checks_; }

 private:
  bool checks_ = true;
};

}  // namespace lockstep::sim
