// A simulated run that its caller advances event by event, and to which it adds faults meanwhile.
// The faults are those of a scenario file, and have the same effect as if they had been in the
// scenario from the start.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <span>
#include <utility>
#include <vector>

#include "sim/hosted/step_observer.hpp"
#include "sim/scenario/draft.hpp"
#include "sim/search/walk/abstract_state.hpp"
#include "sim/world/edited_run.hpp"
#include "sim/world/step/run_state.hpp"

namespace lockstep::sim::walk {

// What a node has done in a step.
struct Output {
  enum class Kind : std::uint8_t {
    notice,
    local_message,
    message,
    broadcast,
    write,
    next_write  // issued when another write had become durable
  };
  std::uint32_t node = 0;
  Kind kind = Kind::notice;
  // A hash of the message's type, or of the types of the record and the message that caused it.
  std::uint64_t type = 0;
};

class LiveRun final : private Fabric, private RunObserver, private hosted::StepObserver {
 public:
  static constexpr std::size_t max_faults = 1024;

  // The scenario must outlive this object, and gets the added faults.
  LiveRun(Scenario& scenario, std::function<void()> on_new_faults);
  // Calls the script before the first event. The run ends when the script returns.
  [[nodiscard]] Outcome execute(RunOptions options, std::function<void()> script);

  // The other functions are for the script.

  // Performs the next event, unless it is due after `until` or the run is over.
  bool perform(Duration until);
  // Since the previous call.
  [[nodiscard]] std::vector<Output> take_outputs() { return std::exchange(outputs_, {}); }
  // REQUIRES: each fault has `at`, from free_instant().
  void add_faults(std::span<const DraftFault> faults);
  // The first whole microsecond after `time` at which no event is due yet. A scenario's fault
  // precedes the events of its instant, so a later addition would change their order.
  [[nodiscard]] Duration free_instant(Duration time) const;

  [[nodiscard]] Duration now() const { return run_->now.since_start(); }
  [[nodiscard]] bool instant_goes_on() const;
  [[nodiscard]] bool is_over() const;
  [[nodiscard]] std::uint64_t steps() const { return run_->steps; }
  [[nodiscard]] std::vector<NodeView> views() const { return run_->faults.world().views(); }
  // The node's pending timers, each with its remaining time.
  [[nodiscard]] std::vector<std::pair<std::string, Duration>> timers(std::uint32_t node) const;
  [[nodiscard]] std::vector<std::uint64_t> facts() { return state_.facts(views()); }

 private:
  Route route(std::uint32_t from, std::uint32_t to) override { return loop_->route(from, to); }
  void throttle(std::uint32_t endpoint, std::uint64_t bandwidth) override {
    loop_->throttle(endpoint, bandwidth);
  }
  void start_flow(Instant now, std::uint32_t from, std::uint32_t to, std::uint64_t bytes,
                  Duration late, Slot slot) override;
  void run(Stepper& stepper) override;
  bool stops(RunState& run, EditableWorld& world) override;
  void stepped(Instant now, NodeId node, const hosted::Machine& machine, const hosted::Event& event,
               const hosted::Effects& effects) override;
  void find_outputs(std::uint64_t last_message);

  Scenario& scenario_;
  const std::unique_ptr<Fabric> loop_ = make_loop_fabric(scenario_);
  std::function<void()> on_new_faults_, script_;
  Stepper* stepper_ = nullptr;
  RunState* run_ = nullptr;
  EditableWorld* world_ = nullptr;
  AbstractState state_{scenario_.nodes};
  std::vector<Output> outputs_;
  std::set<std::uint32_t> writing_;  // the nodes of a built-in protocol whose disks are busy
};

}  // namespace lockstep::sim::walk
