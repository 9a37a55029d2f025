// A simulated run with edits (sim/scenario/edits.hpp). Edits are applied between two events, from
// outside the driver, so a run without edits pays nothing for them.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "sim/scenario/edits.hpp"
#include "sim/world/fabric/fabric.hpp"
#include "sim/world/outcome.hpp"

namespace lockstep::sim {

struct RunState;

struct PendingMessage {
  Slot slot = 0;
  std::uint64_t number = 0;         // an edit's duplicate has the number of its original
  std::uint32_t from = 0, to = 0;   // endpoints
  std::optional<Instant> due = {};  // none while the message waits for a link or a node
  bool is_first_on_link = true;
};

struct PendingTimer {
  std::string name;
  Instant deadline;  // on the node's clock
};

// The operations that depend on a protocol's types. A slot that they return is not on the agenda.
class EditableWorld {
 public:
  [[nodiscard]] virtual std::vector<PendingMessage> messages() = 0;  // without `due`
  [[nodiscard]] virtual TracedStep describe(Slot message) = 0;       // its name and text
  [[nodiscard]] virtual Slot copy(Slot message) = 0;
  // Turns the message into an event that does nothing, wherever its slot is waiting.
  virtual void discard(Slot message) = 0;
  [[nodiscard]] virtual bool tolerates_duplicate_requests() const = 0;

  [[nodiscard]] virtual Instant clock(std::uint32_t node) const = 0;
  [[nodiscard]] virtual bool is_paused(std::uint32_t node) const = 0;
  [[nodiscard]] virtual std::vector<PendingTimer> timers(std::uint32_t node) const = 0;
  // Returns the event that fires the timer now. REQUIRES: timers() lists it.
  [[nodiscard]] virtual Slot expire(std::uint32_t node, const std::string& timer) = 0;
  [[nodiscard]] virtual Slot scripted_operation(std::size_t line) = 0;

 protected:
  ~EditableWorld() = default;
};

// The messages in flight, in the order in which they are due.
[[nodiscard]] std::vector<PendingMessage> pending_messages(RunState& run, EditableWorld& world);
// For example "append_entries from n1 to n2".
[[nodiscard]] std::string message_label(const RunState& run, const PendingMessage& message,
                                        const std::string& name);
// Why the network model does not allow this edit of the message; empty if it does.
[[nodiscard]] std::string edit_obstacle(const RunState& run, const EditableWorld& world,
                                        const PendingMessage& message, Edit::Kind kind);

class RunObserver {
 public:
  // Called before the first event and after each event, once the due edits have been applied.
  // Returning true stops the run.
  virtual bool stops(RunState& run, EditableWorld& world) = 0;

 protected:
  ~RunObserver() = default;
};

// Replaces Fabric::run. Returns a reason for each edit that could not be applied.
// REQUIRES: the scenario has edits.
[[nodiscard]] std::vector<std::string> run_with_edits(RunState& run, Stepper& driver,
                                                      EditableWorld& world);
// A run that lacks some of its edits must not pass.
void note_skipped_edits(std::vector<std::string> reasons, Outcome& outcome);

// An edited message does not arrive at the time that its sender's step records, so the returned
// listener removes that time. Both arguments must outlive it.
[[nodiscard]] Listener without_edited_arrivals(const Edits& edits, const Listener& listener);

}  // namespace lockstep::sim
