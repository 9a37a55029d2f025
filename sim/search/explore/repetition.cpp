#include "sim/search/explore/repetition.hpp"

#include "core/text/to_text.hpp"
#include "sim/check/state_key.hpp"
#include "sim/search/explore/inspection.hpp"

namespace lockstep::sim::explore {
namespace {

constexpr std::uint64_t seeds_per_start = 4;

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
      started.machine = world.make(node, seed, state.wiped)
                            ->after(state.clock, model.nodes.started_event_of(state), effects);
    });
  });
  if (failure) started.effects = failure->rule;
  for (const EncodedEffect& effect : effects)
    append_key(started.effects, effect.kind, effect.bytes, effect.to, effect.at);
  return started;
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

}  // namespace lockstep::sim::explore
