#include "sim/search/explore/repetition.hpp"

#include <algorithm>
#include <map>

#include "core/base/random.hpp"
#include "core/text/to_text.hpp"
#include "sim/check/state_key.hpp"
#include "sim/scenario/formats.hpp"
#include "sim/search/explore/inspection.hpp"
#include "sim/world/encoded_events.hpp"
#include "sim/world/purpose.hpp"

namespace lockstep::sim::explore {
namespace {

constexpr std::uint64_t seeds_per_start = 4;
constexpr std::uint64_t max_series_steps = 16;

struct StartedMachine {
  std::unique_ptr<FrozenMachine> machine;  // null if the start failed
  std::string effects;
};

StartedMachine start_again(const Model& model, DirectedWorld& world, const NodeState& state,
                           std::uint64_t seed) {
  const NodeId node(state.node + 1);
  StartedMachine started;
  std::vector<EncodedEffect> effects;
  const auto failure = failure_of([&] {
    run_inspected(model.scenario, display_name(node) + " started", [&] {
      started.machine =
          world.make(node, seed, state.wiped)
              ->after(state.clock, model.nodes.started_event_of(state, Input{}), effects);
    });
  });
  if (failure) started.effects = failure->rule;
  for (const EncodedEffect& effect : effects)
    append_key(started.effects, effect.kind, effect.bytes, effect.to, effect.at);
  return started;
}

// The machine of an initial state, if starting the node again yields it. The state's own is a copy.
std::shared_ptr<FrozenMachine> original_machine(const Model& model, DirectedWorld& world, Id id) {
  const NodeState& state = model.nodes.state(id);
  if (!state.machine || std::ranges::count(model.initial.nodes, id) == 0) return nullptr;
  // The timers of a program's new machine all have the first epoch.
  for (const auto& [name, timer] : state.timers) {
    const bool is_first = model.nodes.input(timer.input).event == timer_event(name, TimerEpoch(1));
    if (!is_first && !model.scenario.format->program.empty()) return nullptr;
  }
  const auto seed = mix_seed(model.scenario.seed, static_cast<std::uint64_t>(Purpose::machine),
                             state.node + 1, state.incarnation);
  hosted::ChoiceScope scope(hosted::Choices{});
  std::shared_ptr<FrozenMachine> machine = start_again(model, world, state, seed).machine;
  return machine && machine->equals(*state.machine) ? machine : nullptr;
}

std::string lost_state_text(const std::string& series) {
  return "the steps " + series +
         " have another result on one state machine than on its copies; look for a member that "
         "the copy or the comparison of the machine leaves out";
}

}  // namespace

hosted::RandomUse repeat_starts(const Model& model, DirectedWorld& world) {
  using hosted::RandomUse;
  const bool comparable = model.nodes.compares_machines();
  const auto same = [&](const StartedMachine& a, const StartedMachine& b) {
    return a.effects == b.effects &&
           (!comparable || !a.machine || !b.machine || a.machine->equals(*b.machine));
  };
  RandomUse use = comparable ? RandomUse::none : RandomUse::possible;
  for (const Id id : model.initial.nodes) {
    const NodeState& state = model.nodes.state(id);
    if (!state.can_start) continue;
    const auto start = [&](std::uint64_t index) {
      hosted::ChoiceScope scope(hosted::Choices{});
      return start_again(model, world, state, mix_seed(model.scenario.seed, index));
    };
    const StartedMachine first = start(0);
    for (std::uint64_t index = 1; index < seeds_per_start; ++index) {
      if (!same(first, start(0)))
        throw_two_results(display_name(NodeId(state.node + 1)) + " started", "from the same seed");
      if (use == RandomUse::none && !same(first, start(index))) use = RandomUse::possible;
    }
  }
  return use;
}

void repeat_steps(NodeGraph& nodes, std::uint64_t at_least, const std::function<bool()>& stopped) {
  const Id count = nodes.step_count();
  if (count == 0) return;
  for (std::uint64_t i = 0; (i < count || i < at_least) && !stopped(); ++i)
    nodes.repeat(nodes.step(Id(count - 1 - i % count)));
}

std::string repeat_without_copies(Model& model, DirectedWorld& world, std::uint64_t moves,
                                  const std::function<bool()>& stopped) {
  NodeGraph& nodes = model.nodes;
  std::vector<const Step*> steps;
  std::map<Id, std::vector<const Step*>> steps_from;
  for (Id id = 0; id < nodes.step_count(); ++id) {
    const Step& step = nodes.step(id);
    if (step.failure || !nodes.state(step.after).machine) continue;
    steps.push_back(&step);
    steps_from[step.before].push_back(&step);
  }
  std::string caveat;
  Random random(model.scenario.seed);
  random.shuffle(steps);
  moves = std::min(moves, steps.size() * max_series_steps * max_series_steps);
  for (std::uint64_t series = 0, taken = 0; taken < moves && !stopped(); ++series) {
    const Step* step = steps[series % steps.size()];
    std::shared_ptr<FrozenMachine> machine = original_machine(model, world, step->before);
    std::string shown;
    for (std::uint64_t length = 0; length < max_series_steps; ++length) {
      ++taken;
      shown += (length == 0 ? "'" : ", '") + nodes.input(step->input).text + "'";
      const NodeGraph::Difference difference = nodes.repeat_in_place(*step, machine);
      if (difference == NodeGraph::Difference::state && !model.scenario.format->program.empty()) {
        if (caveat.empty()) caveat = lost_state_text(shown);
      } else if (difference != NodeGraph::Difference::none) {
        throw NotDeterministic(lost_state_text(shown));
      }
      const auto next = steps_from.find(step->after);
      if (next == steps_from.end()) break;
      step = random.pick(next->second);
    }
  }
  return caveat;
}

}  // namespace lockstep::sim::explore
