#include "sim/search/explore/replay.hpp"

#include <deque>

#include "core/text/to_text.hpp"
#include "sim/search/explore/cycles.hpp"
#include "sim/search/explore/schedule.hpp"
#include "sim/search/explore/traitors.hpp"
#include "sim/world/channels.hpp"
#include "sim/world/faults/faultable.hpp"
#include "sim/world/real_nodes.hpp"

namespace lockstep::sim::explore {
namespace {

// Plays the part of real nodes, whose steps the World repeats and checks.
class ScheduledNodes final : private RealNodes {
 public:
  ScheduledNodes(const Scenario& scenario, DirectedWorld& world, const Listener& listener)
      : world_(world), listener_(listener), model_(scenario, world) {}

  // Returns why the schedule could not be finished, or an empty string.
  std::string run() {
    // A run names only the first condition that is false, so a cycle is judged on copies.
    if (const auto& lines = *model_.plan.schedule; !lines.empty() && lines.back() == cycle_repeats)
      model_.checkers.emplace(model_.scenario, world_, model_.nodes, model_.initial.nodes);
    Followed followed = follow_schedule(model_);
    std::vector<Violation> livelocks;
    if (followed.repeats) livelocks = judge_cycle(model_, followed);
    const std::size_t path = followed.moves.size() - followed.cycle.size();
    count_copies(followed);
    world_.hand_over(*this);
    for (std::size_t i = 0; i < followed.moves.size() && !world_.steps().stopped(); ++i) {
      if (i == path) mark_cycle("the cycle begins");
      advance();
      step_ = followed.steps[i];
      next_send_ = 0;
      hosted::ChoiceScope scope(step_ == nullptr ? hosted::Choices() : step_->choices);
      perform(followed.moves[i]);
    }
    if (followed.has_cycle && followed.cycle.empty()) mark_cycle("the cycle begins");
    if (followed.repeats && followed.obstacle.empty() && !world_.steps().stopped()) {
      mark_cycle("the cycle repeats");
      for (Violation& livelock : livelocks) {
        livelock.at = world_.steps().now();
        world_.report(std::move(livelock));
      }
    }
    advance();
    if (followed.ends) {
      world_.finish();
      check_progress(model_.scenario, world_);
    }
    return followed.obstacle;
  }

 private:
  struct Traffic {
    std::deque<std::uint64_t> in_flight;  // message numbers
    std::int64_t missing_copies = 0;      // arrivals minus sends
  };

  void advance() { world_.set_time(world_.steps().now() + step_distance); }

  // In a trace, each copy of a message is sent under a number of its own.
  void count_copies(const Followed& followed) {
    for (const auto& [message, number] : model_.initial_messages) {
      traffic_[message].in_flight.push_back(number);
      --traffic_[message].missing_copies;
    }
    for (std::size_t i = 0; i < followed.moves.size(); ++i) {
      ++traffic_[followed.moves[i].input].missing_copies;
      if (followed.steps[i] == nullptr) continue;
      for (const Id message : followed.steps[i]->sent) --traffic_[message].missing_copies;
    }
  }

  std::uint64_t take_number(Id input) {
    auto& numbers = traffic_[input].in_flight;
    if (numbers.empty()) return 0;
    const std::uint64_t number = numbers.front();
    numbers.pop_front();
    return number;
  }

  void perform(const Move& move) {
    const Input& input = model_.nodes.input(move.input);
    if (move.kind == Move::Kind::lose) {
      world_.steps().drop(input.node, take_number(move.input));
    } else if (input.kind == Input::Kind::restart) {
      narrate("restart", input.text, input.node);
      world_.faults().start(input.node);
    } else if (input.kind == Input::Kind::crash || input.kind == Input::Kind::wipe) {
      world_.faults().crash(input.node, false);
      if (input.kind == Input::Kind::wipe) world_.faults().wipe(input.node);
      narrate("crash", input.text, input.node);
    } else {
      if (move.kind == Move::Kind::forge) narrate("traitor", "forged: " + input.text, input.from);
      world_.steps().repeat(input.node, input.event, take_number(move.input));
    }
  }

  void narrate(const char* kind, const std::string& text, std::uint32_t node) const {
    if (!listener_) return;
    listener_(TracedFault{
        world_.steps().now(), kind, text, {NodeId(node + 1)}, model_.links.cut_links()});
  }

  void mark_cycle(const char* text) {
    advance();
    if (!listener_) return;
    listener_(TracedFault{world_.steps().now(), "cycle", text, {}, model_.links.cut_links()});
  }

  std::optional<std::string> start(std::uint32_t, std::uint64_t) override {
    return model_.nodes.started_event_of(model_.nodes.state(step_->before),
                                         model_.nodes.input(step_->input));
  }
  bool crash(std::uint32_t) override {
    return model_.nodes.input(step_->input).writes <
           model_.nodes.state(step_->before).writes.size();
  }
  Instant step_clock() const override { return step_->clock; }
  std::span<const TracedSend> sent(std::uint32_t to, std::string_view name,
                                   std::uint64_t& last_message) override {
    copies_.clear();
    if (next_send_ == step_->sent.size()) {
      world_.steps().abort(model_.nodes.input(step_->input).node,
                           step_->failure ? step_->failure->text
                                          : "a copy of the state machine sent fewer messages");
      return {};
    }
    const Id message = step_->sent[next_send_++];
    const char* const lost = model_.is_cut(model_.nodes.input(message)) ? "cut" : "";
    ++world_.steps().channels().counts.sent;
    do {
      copies_.push_back({++last_message, NodeId(to + 1), std::string(name), {}, lost});
      traffic_[message].in_flight.push_back(last_message);
    } while (traffic_[message].missing_copies-- > 0);
    return copies_;
  }

  // The schedule alone decides what happens, so the World has nothing else to ask for.
  bool confirm(std::uint64_t) override { return true; }
  void attach(StepChecker&) override {}
  void deliver(std::uint32_t, std::string, std::uint64_t) override {}
  void refuse(const char* what) const override {
    explore::refuse(model_.scenario, "schedule",
                    std::string(what) + " must end before explore.from; make that instant later");
  }

  DirectedWorld& world_;
  const Listener& listener_;
  Model model_;
  std::map<Id, Traffic> traffic_;  // by input
  const Step* step_ = nullptr;     // that the World is repeating
  std::size_t next_send_ = 0;
  std::vector<TracedSend> copies_;
};

// A message that is in flight when the schedule begins does not arrive as planned.
Listener without_arrivals_after(Instant from, const Listener& listener) {
  return [from, &listener](TraceLine&& line) {
    if (auto* step = std::get_if<TracedStep>(&line)) {
      for (TracedSend& send : step->sent) {
        if (send.arrives > from) send.arrives.reset();
      }
    }
    listener(std::move(line));
  };
}

}  // namespace

Outcome run_schedule(const Scenario& scenario, const RunOptions& options) {
  RunOptions own = options;
  if (own.listener) own.listener = without_arrivals_after(plan_of(scenario).from, options.listener);
  std::string obstacle;
  const Exploration& plan = plan_of(scenario);
  hosted::ChoiceScope scope(start_choices(plan));
  Outcome outcome = run_directed(scenario, own, [&](DirectedWorld& world) {
    obstacle = start_obstacle(plan, scope.taken());
    const bool has_moves = plan.schedule->size() > (scope.taken().empty() ? 0u : 1u);
    if (obstacle.empty() && (world.violations().empty() || has_moves))
      obstacle = ScheduledNodes(scenario, world, options.listener).run();
  });
  if (obstacle.empty()) return outcome;
  outcome.reasons.push_back(obstacle + "; if the protocol has changed, explore it again");
  if (outcome.verdict == RunVerdict::pass) outcome.verdict = RunVerdict::undecided;
  return outcome;
}

}  // namespace lockstep::sim::explore
