// Schedules the steps of simulated nodes on the cores of their hosts, if computing takes time
// (docs/explanation/performance_model.md).
//
// Each node has an inbox, whose events it handles in order. A step begins when the serial work of
// the node's previous step is done and a core is free. The state machine runs at that instant,
// because only then is the step's cost known. Its messages and replies are held until the cost has
// been paid, and leave in the order of the steps.
//
// Nodes are counted from 0, and a second copy has its own number.
#pragma once

#include <cstdint>
#include <memory>
#include <vector>

#include "core/base/ratio.hpp"
#include "core/base/time.hpp"
#include "sim/world/fabric/agenda.hpp"
#include "sim/world/faults/message_kind.hpp"

namespace lockstep::sim {

class Faultable;
class TraceBuffer;
struct RunState;

// What a step is charged for, besides its signatures and verifications.
struct StepWork {
  MessageKind message = {};  // the one that the step handles, if any
  bool request = false, sync = false, writes = false;
  std::uint32_t received = 0, sent = 0;  // over the network
  std::uint64_t bytes = 0;               // of both
};

// The messages and replies of one step.
class HeldOutput {
 public:
  virtual ~HeldOutput() = default;
  virtual void send() = 0;
};

class ProcessorScheduler {
 public:
  class Driver {
   public:
    // Handles an event from an inbox, and frees its slot.
    virtual void serve(Slot slot) = 0;
    // Frees the slot of an event that waited at a node which has crashed.
    virtual void discard(std::uint32_t node, Slot slot) = 0;

   protected:
    ~Driver() = default;
  };

  virtual ~ProcessorScheduler() = default;

  // Returns true after putting the event into the node's inbox, and false if its step can begin.
  [[nodiscard]] virtual bool defers(std::uint32_t node, Slot slot) = 0;
  // A driver calls these three for each step: before and after the state machine runs, and before
  // the step is traced. `output` may be null.
  virtual void begin_step() = 0;
  virtual void end_step() = 0;
  virtual void charge(std::uint32_t node, const StepWork& work,
                      std::unique_ptr<HeldOutput> output) = 0;
  // The earliest instant at which a sync of all the node's records can begin.
  [[nodiscard]] virtual Instant writes_ready(std::uint32_t node) const = 0;
  [[nodiscard]] virtual bool charges_bytes() const = 0;

  // The copy gets a host of its own, which is like the original's.
  virtual void add_copy(std::uint32_t original) = 0;
  // The inbox and the held output are lost. Work that has begun keeps its cores.
  virtual void crash(std::uint32_t node) = 0;
  virtual void set_paused(std::uint32_t node, bool paused) = 0;
  // Applies to the steps that begin from now on.
  virtual void slow_down(std::uint32_t node, Ratio speed) = 0;

  // The contents of all inboxes.
  [[nodiscard]] virtual std::vector<Slot> waiting() const = 0;
};

// Without `overlaps`, a step waits until the output of the node's previous step has left.
// REQUIRES: the scenario has processors, and all arguments outlive the result.
[[nodiscard]] std::unique_ptr<ProcessorScheduler> make_processor_scheduler(
    RunState& run, Faultable& world, ProcessorScheduler::Driver& driver, TraceBuffer& trace,
    bool overlaps);

}  // namespace lockstep::sim
