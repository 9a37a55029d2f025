// A run in which a Director, instead of the clock, chooses the steps. The exhaustive search
// (sim/search/explore) sees every protocol through these interfaces. Nodes are counted from 0, and
// events are in their wire encoding.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "sim/check/checked_rules.hpp"
#include "sim/check/history.hpp"
#include "sim/world/byzantine/engine.hpp"
#include "sim/world/encoded_machine.hpp"
#include "sim/world/faults/links.hpp"
#include "sim/world/premise_signs.hpp"
#include "sim/world/trace/step.hpp"

namespace lockstep::sim {

class FaultableSimulation;
class RealNodes;
class RemoteChecks;
class StepChecker;
class Stepper;

// An immutable copy of a state machine, with the event and the effects of its latest step.
class FrozenMachine {
 public:
  virtual ~FrozenMachine() = default;

  // Steps a copy. Exceptions of the state machine pass through.
  [[nodiscard]] virtual std::unique_ptr<FrozenMachine> after(
      Instant now, std::string_view event, std::vector<EncodedEffect>& effects) const = 0;
  [[nodiscard]] virtual bool equals(const FrozenMachine& other) const = 0;
  // Fills in the role, term, commit index and state.
  virtual void describe(TracedStep& step) const = 0;
  // The notices of the step that the engine checks.
  virtual void add_notices(const byzantine::Engine& engine,
                           std::vector<hosted::Payload>& notices) const = 0;
  // As after(), but without a copy. Only for the test that copies behave like their originals.
  virtual void advance(Instant now, std::string_view event,
                       std::vector<EncodedEffect>& effects) = 0;
  // As in core/base/machine.hpp.
  [[nodiscard]] virtual RecordSeq released() const { return {}; }
};

// A protocol's invariants. The machines that a checker is shown must outlive it and its copies.
class Checker {
 public:
  virtual ~Checker() = default;

  [[nodiscard]] virtual CheckedRules rules() const = 0;
  // Both require that rules().inputs is not `unknown`. The history is everything that the checker
  // remembers and that can affect a later verdict.
  [[nodiscard]] virtual std::unique_ptr<Checker> copy() const = 0;
  [[nodiscard]] virtual std::string history() const = 0;

  virtual void stepped(Instant now, NodeId node, const FrozenMachine& machine) = 0;
  virtual void crashed(Instant now, NodeId node, const FrozenMachine& machine) = 0;
  // Checks what must hold when nothing is left to do. A node that is down has a null machine.
  virtual void finished(Instant now, const std::vector<const FrozenMachine*>& machines,
                        const std::vector<EndpointSet>& groups) = 0;

  [[nodiscard]] virtual std::vector<Violation>& violations() = 0;
  virtual void add_witnesses(std::set<std::string>& witnesses) const = 0;

  // Null if all checks run in this process.
  [[nodiscard]] virtual RemoteChecks* remote_checks() { return nullptr; }

  // As finished(), but for a cluster that may still be busy. Reports every liveness condition that
  // is false now. A violation without a text stands for a condition that another one has hidden.
  virtual void judge_liveness(Instant now, const std::vector<const FrozenMachine*>& machines,
                              const std::vector<EndpointSet>& groups) {
    finished(now, machines, groups);
  }

  virtual void add_signs(PremiseSigns& /*signs*/) const {}
};

struct NodeSnapshot {
  std::unique_ptr<FrozenMachine> machine;  // null while the node is down
  Instant clock;
  std::uint64_t incarnation = 0;
  std::uint32_t wiped = 0;
  std::vector<EncodedEffect> timers, durable, unsynced;
  RecordSeq issued;
  bool damaged = false;       // the node cannot start from its disk
  std::size_t deletable = 0;  // of the first durable records, which the node has released
};

struct PendingEvent {
  std::uint32_t from = 0, to = 0;  // endpoints
  std::uint64_t message = 0;       // its number in the run
  std::string event;
};

class DirectedWorld {
 public:
  [[nodiscard]] virtual Stepper& stepper() = 0;
  [[nodiscard]] virtual StepChecker& steps() = 0;
  [[nodiscard]] virtual FaultableSimulation& faults() = 0;
  [[nodiscard]] virtual byzantine::Engine* engine() = 0;  // null unless the protocol is Byzantine
  virtual void report(Violation violation) = 0;

  // The state of the run. None of these works after hand_over().
  virtual void snapshot(std::uint32_t node, NodeSnapshot& into) = 0;
  [[nodiscard]] virtual std::vector<PendingEvent> messages() = 0;  // on their way to nodes
  [[nodiscard]] virtual std::unique_ptr<Checker> checker() = 0;    // refers to the run's own
  [[nodiscard]] virtual const std::vector<Violation>& violations() const = 0;

  // A machine that has not received Started yet.
  [[nodiscard]] virtual std::unique_ptr<FrozenMachine> make(NodeId node, std::uint64_t seed,
                                                            std::uint32_t wiped) = 0;
  // The Requested event for an action of a scenario or, if `verb` is empty, for P::proposal. Empty
  // if the protocol has no such request. Requests are numbered from 1.
  [[nodiscard]] virtual std::string request(std::uint32_t number, std::string_view verb) const = 0;
  // Fills in the name and the text. Returns false if the bytes are not an event.
  virtual bool describe(std::string_view event, TracedStep& step) const = 0;

  // From here on the World only repeats and checks steps, as in a run on real nodes.
  virtual void hand_over(RealNodes& nodes) = 0;
  virtual void set_time(Instant now) = 0;
  virtual void finish() = 0;  // as Checker::finished, for the run itself

  // The probable mistakes of the protocol's author that the run and its copies have revealed.
  [[nodiscard]] virtual std::vector<std::string> warnings() const { return {}; }

 protected:
  ~DirectedWorld() = default;
};

class Director {
 public:
  // Called instead of Fabric::run. The run ends when this returns.
  virtual void direct(DirectedWorld& world) = 0;

 protected:
  ~Director() = default;
};

}  // namespace lockstep::sim
