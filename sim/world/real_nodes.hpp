// The interface between the simulator and real node processes (sim/real).
//
// In a run on real nodes the World still injects the faults, runs the clients and checks the
// invariants, but it delivers no messages between nodes and keeps no timers or disks. Each node
// reports its steps, and the World repeats them on a copy of the node's state machine, which the
// checkers examine. Nodes are counted from 0, and events are in their wire encoding.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "sim/check/history.hpp"
#include "sim/world/trace/step.hpp"

namespace lockstep::sim {

class Channels;

// What the World offers to the runner of real nodes.
class StepChecker {
 public:
  [[nodiscard]] virtual Instant now() const = 0;
  virtual void at(Instant when, std::function<void()> what) = 0;
  [[nodiscard]] virtual Channels& channels() = 0;

  // Repeats and checks a step. `message` is the number of the message that caused it, or 0.
  virtual void repeat(std::uint32_t node, std::string_view event, std::uint64_t message) = 0;
  virtual void drop(std::uint32_t node, std::uint64_t message) = 0;
  // Ends the run with a violation of "internal check".
  virtual void abort(std::uint32_t node, std::string reason) = 0;
  [[nodiscard]] virtual bool stopped() const = 0;

 protected:
  ~StepChecker() = default;
};

// Hears of the faults (faults/faultable.hpp) that must also be applied outside the simulator.
class FaultListener {
 public:
  virtual void wipe(std::uint32_t /*node*/) {}
  virtual void set_paused(std::uint32_t /*node*/, bool /*paused*/) {}
  virtual void slow_disk(std::uint32_t /*node*/, std::optional<Duration> /*latency*/) {}
  virtual void stall_disk(std::uint32_t /*node*/, bool /*stalls*/) {}
  virtual void change_clock(std::uint32_t /*node*/, Duration /*jump*/,
                            std::optional<std::int32_t> /*ppm*/) {}
  virtual void network_changed(bool /*calm*/) {}
  // Precedes an operation that needs simulated nodes. Other nodes throw.
  virtual void refuse(const char* /*what*/) const {}
};

class RealNodes : public FaultListener {
 public:
  virtual void attach(StepChecker& world) = 0;

  // Starts the node's state machine, and returns its Started event for the World to repeat. Returns
  // nothing after aborting the run.
  virtual std::optional<std::string> start(std::uint32_t node, std::uint64_t seed) = 0;
  // Has the World repeat all of the node's remaining steps before it returns. Returns whether
  // records were lost.
  virtual bool crash(std::uint32_t node) = 0;
  virtual void deliver(std::uint32_t node, std::string event, std::uint64_t message) = 0;

  // These three concern the step that is being repeated.
  [[nodiscard]] virtual Instant step_clock() const = 0;
  // Compares the digest of the effects with the node's. Returns false after aborting the run.
  virtual bool confirm(std::uint64_t digest) = 0;
  // Returns the copies of the step's next message, and numbers them from `last_message` + 1.
  virtual std::span<const TracedSend> sent(std::uint32_t to, std::string_view name,
                                           std::uint64_t& last_message) = 0;

 protected:
  ~RealNodes() = default;
};

}  // namespace lockstep::sim
