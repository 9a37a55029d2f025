#include "sim/search/explore/node_graph.hpp"

#include <algorithm>
#include <span>

#include "core/base/random.hpp"
#include "core/text/to_text.hpp"
#include "sim/check/state_key.hpp"
#include "sim/hosted/machine.hpp"
#include "sim/scenario/formats.hpp"
#include "sim/search/explore/inspection.hpp"
#include "sim/world/encoded_events.hpp"
#include "sim/world/purpose.hpp"

namespace lockstep::sim::explore {
namespace {

void make_durable(NodeState& state, std::uint32_t writes) {
  state.durable.insert(state.durable.end(), state.writes.begin(), state.writes.begin() + writes);
  state.synced += writes;
  state.writes.erase(state.writes.begin(), state.writes.begin() + writes);
}

void shut_down(NodeState& state, bool wipes) {
  state.machine.reset();
  state.timers.clear();
  state.deadlines.reset();
  state.writes.clear();
  state.synced = 0;
  if (wipes) state.durable.clear();
  state.deletable = std::min<std::uint64_t>(state.deletable, state.durable.size());
  if (!wipes) return;
  state.can_start = true;
  ++state.wiped;
}

// The machine counts its records from its start, and `durable` also holds earlier ones.
void note_released(NodeState& state) {
  const std::uint64_t below = state.machine->released().value();
  if (below == 0 || state.durable.size() + below <= state.synced) return;
  state.deletable = std::max(state.deletable, state.durable.size() + below - 1 - state.synced);
}

void delete_oldest(NodeState& state, std::uint32_t count) {
  state.durable.erase(state.durable.begin(), state.durable.begin() + count);
  state.deletable -= count;
}

std::uint64_t guard_bit(std::ptrdiff_t index) { return index < 64 ? std::uint64_t{1} << index : 0; }

std::string action_text(const Input& input, const TracedStep& event) {
  switch (input.kind) {
    case Input::Kind::timer: return "fired " + event.name;
    case Input::Kind::wipe: return "crashed and lost its disk";
    case Input::Kind::restart:
      return input.deleted == 0 ? "restarted"
             : input.deleted == 1
                 ? "restarted without its oldest record"
                 : "restarted without its " + to_text(input.deleted) + " oldest records";
    case Input::Kind::crash:
      return input.writes == 0 ? "crashed" : "crashed after pending write " + to_text(input.writes);
    default: return event.text;
  }
}

}  // namespace

void throw_two_results(const std::string& step, const char* circumstances) {
  throw NotDeterministic("the step '" + step + "' had two results " + circumstances +
                         "; look for global variables, shared pointers, and the system's "
                         "randomness or clock in the state machine and its checks");
}

void limit_choices(const Scenario& scenario, const std::string& step, const hosted::Choices& latest,
                   std::size_t outcomes) {
  constexpr std::size_t max_outcomes = 4096;
  if (latest.size() == hosted::ChoiceScope::max_choices)
    refuse(
        scenario, "protocol",
        step + ": " + std::to_string(latest.size()) +
            " or more choices were made at once; look for a loop that chooses until it succeeds");
  if (outcomes > max_outcomes)
    refuse(scenario, "protocol",
           step + ": the choices have more than " + std::to_string(max_outcomes) +
               " combinations; offer fewer options");
}

std::optional<Violation> failure_of(const std::function<void()>& call) {
  try {
    call();
    return std::nullopt;
  } catch (const CheckFailed& failed) {
    return Violation{"internal check", failed.what(), {}, {}};
  } catch (const hosted::MachineFailed& failed) {
    return Violation{failed.rule, failed.what(), {}, {}};
  }
}

Id NodeGraph::add(Input input) {
  const Id id = input_keys_.number(
      state_key(input.kind, input.node, input.from, input.writes, input.deleted, input.event));
  if (id == inputs_.size()) describe(inputs_.add() = std::move(input));
  return id;
}

void NodeGraph::describe(Input& input) const {
  TracedStep event;
  check(input.event.empty() || world_.describe(input.event, event), "what was encoded is decoded");
  input.name = event.name.substr(0, event.name.find_first_of("({"));  // without timer arguments
  input.text = display_name(NodeId(input.node + 1)) + " " + action_text(input, event);
  const auto guard = plan_.only_to.find(input.name);
  if (input.kind != Input::Kind::message || guard == plan_.only_to.end()) return;
  input.only_to = &guard->second;
  input.guard = guard_bit(std::distance(plan_.only_to.begin(), guard));
}

Id NodeGraph::add(NodeState state) {
  TracedStep shown;
  if (state.machine) state.machine->describe(shown);
  std::string key = state_key(state.node, state.machine != nullptr, shown.state, state.clock,
                              state.incarnation, state.wiped, state.can_start, state.firings,
                              state.durable, state.writes, state.synced, state.deletable);
  for (const auto& [name, timer] : state.timers) append_key(key, timer.input, timer.at);
  if (state.deadlines) state.deadlines->append_to(key);
  std::vector<Id>& similar = similar_states_[std::move(key)];
  for (const Id id : similar) {
    if (!state.machine || state.machine->equals(*states_[id].machine)) return id;
  }
  state.role = shown.role;
  state.term = shown.term;
  state.commit = shown.commit;
  state.guards_met = 0;
  for (std::ptrdiff_t index = 0; const auto& [message, role] : plan_.only_to) {
    if (plays(state.role, role)) state.guards_met |= guard_bit(index);
    ++index;
  }
  if (!state.machine) has_down_state_ = true;
  add_choices(state);
  states_.add() = std::move(state);
  return similar.emplace_back(states_.size() - 1);
}

void NodeGraph::add_choices(NodeState& state) {
  using Kind = Input::Kind;
  state.timer_choices.clear();
  for (const auto& [encoded, timer] : state.timers) {
    if (state.deadlines && !state.deadlines->may_fire(timer.input)) continue;
    const std::string& name = inputs_[timer.input].name;
    const std::uint32_t limit = plan_.firings_of(name);
    const std::uint32_t fired = state.firings.contains(name) ? state.firings.at(name) : 0;
    state.timer_choices.push_back({timer.input, limit > 0, fired < limit});
  }
  state.wipe = add(Input{Kind::wipe, state.node});
  state.restart = add(Input{Kind::restart, state.node});
  state.deleting_restarts.clear();
  for (std::uint32_t count = 1; !state.machine && count <= state.deletable; ++count)
    state.deleting_restarts.push_back(
        add(Input{.kind = Kind::restart, .node = state.node, .deleted = count}));
  state.crashes = {add(Input{Kind::crash, state.node})};
  state.syncs.clear();
  for (std::uint32_t writes = 1; writes <= state.writes.size(); ++writes) {
    state.crashes.push_back(add(Input{.kind = Kind::crash, .node = state.node, .writes = writes}));
    state.syncs.push_back(add(Input{.kind = Kind::sync,
                                    .node = state.node,
                                    .writes = writes,
                                    .event = persisted_event(RecordSeq(state.synced + writes))}));
  }
}

Id NodeGraph::add_initial(std::uint32_t node) {
  NodeSnapshot snapshot;
  const auto failure = failure_of([&] {
    world_.snapshot(node, snapshot);
    if (!snapshot.machine || scenario_.format->program.empty()) return;
    NodeSnapshot second;
    world_.snapshot(node, second);
    compares_machines_ = compares_machines_ && snapshot.machine->equals(*second.machine);
  });
  if (failure)
    refuse(scenario_, "protocol",
           "a search must copy the state machines, which failed (" + failure->text +
               "); use lockstep fuzz instead");
  NodeState state;
  state.node = node;
  state.machine = std::move(snapshot.machine);
  state.clock = snapshot.clock;
  state.incarnation = snapshot.incarnation;
  state.wiped = snapshot.wiped;
  state.can_start = !snapshot.damaged && !plan_.is_traitor(NodeId(node + 1));
  state.synced = snapshot.issued.value() - snapshot.unsynced.size();
  for (const EncodedEffect& record : snapshot.durable)
    state.durable.push_back(records_.number(record.bytes));
  state.deletable = snapshot.deletable;
  if (!state.machine) shut_down(state, false);
  StepResult unused;
  perform(snapshot.timers, state, unused);
  update_deadlines(state, std::nullopt, snapshot.timers, unused);
  perform(snapshot.unsynced, state, unused);
  return add(std::move(state));
}

const Step* NodeGraph::known_step(Id state, Id input) const {
  const auto known = known_steps_.find(pair_key(state, input));
  return known == known_steps_.end() ? nullptr : &steps_[known->second];
}

const Step& NodeGraph::step(Id state, Id input, bool recompute) {
  if (const Step* const known = known_step(state, input)) {
    for (const Step* one = known; recompute && one != nullptr; one = one->alternative) repeat(*one);
    return *known;
  }
  const Id first = steps_.size();
  for (std::optional script = hosted::Choices(); script;) {
    Step& step = steps_.add();
    step.id = steps_.size() - 1;
    step.before = step.after = state;
    step.input = input;
    script = compute_with(*script, step);
    limit_choices(scenario_, inputs_[input].text, step.choices, steps_.size() - first);
    if (step.id != first) steps_[step.id - 1].alternative = &step;
  }
  known_steps_[pair_key(state, input)] = first;
  return steps_[first];
}

void NodeGraph::repeat(const Step& first) {
  Step again;
  again.before = again.after = first.before;
  again.input = first.input;
  const bool has_alternative = compute_with(first.choices, again).has_value();
  if (!compares_machines_) again.after = first.after;
  if (first != again || !first.failure != !again.failure || first.choices != again.choices ||
      has_alternative != (first.alternative != nullptr))
    throw_two_results(inputs_[first.input].text, "from the same state");
}

NodeGraph::Difference NodeGraph::repeat_in_place(const Step& known,
                                                 std::shared_ptr<FrozenMachine>& machine) {
  Step again;
  again.before = again.after = known.before;
  again.input = known.input;
  hosted::ChoiceScope scope(known.choices);
  // A copy of a hashed container may list the receivers in another order.
  if (failure_of([&] { compute(again, machine); }) || again.outputs != known.outputs ||
      !std::ranges::is_permutation(again.sent, known.sent))
    return Difference::effects;
  return again.after == known.after || !compares_machines_ ? Difference::none : Difference::state;
}

std::optional<hosted::Choices> NodeGraph::compute_with(const hosted::Choices& script, Step& step) {
  hosted::ChoiceScope scope(script);
  run_inspected(scenario_, inputs_[step.input].text, [&] {
    std::shared_ptr<FrozenMachine> copy;
    if (auto failure = failure_of([&] { compute(step, copy); }))
      step.failure = std::make_unique<Violation>(*std::move(failure));
  });
  step.choices = scope.taken();
  step.idle = step.idle && step.choices.empty();  // another option may have an effect
  random_use_ = std::max(random_use_, scope.random_use());
  return scope.next();
}

void NodeGraph::compute(Step& step, std::shared_ptr<FrozenMachine>& machine) {
  using Kind = Input::Kind;
  const Input& input = inputs_[step.input];
  NodeState state = states_[step.before];
  make_durable(state, input.writes);
  std::vector<EncodedEffect> effects;
  if (input.kind == Kind::crash || input.kind == Kind::wipe) {
    step.machine = state.machine;
    shut_down(state, input.kind == Kind::wipe);
  } else {
    prepare(state, step.input);
    step.clock = state.clock;
    const std::string event =
        input.kind == Kind::restart ? started_event_of(state, input) : input.event;
    delete_oldest(state, input.deleted);
    if (machine) {
      machine->advance(state.clock, event, effects);
    } else {
      machine = state.machine->after(state.clock, event, effects);
    }
    step.machine = state.machine = machine;
    if (input.kind == Kind::request) append_key(step.outputs, event);
    perform(effects, state, step);
    note_released(state);
    update_deadlines(state, input.kind == Kind::timer ? std::optional(step.input) : std::nullopt,
                     effects, step);
  }
  step.after = add(std::move(state));
  step.idle = step.after == step.before && effects.empty();
}

// What happens to a node just before its machine receives the event.
void NodeGraph::prepare(NodeState& state, Id id) {
  const Input& input = inputs_[id];
  if (input.kind == Input::Kind::restart) {
    const auto seed = mix_seed(scenario_.seed, static_cast<std::uint64_t>(Purpose::machine),
                               state.node + 1, ++state.incarnation);
    state.machine = world_.make(NodeId(state.node + 1), seed, state.wiped);
  } else if (input.kind == Input::Kind::timer) {
    const auto fired = std::find_if(state.timers.begin(), state.timers.end(),
                                    [&](const auto& timer) { return timer.second.input == id; });
    if (!plan_.frozen_clocks) state.clock = std::max(state.clock, fired->second.at);
    state.timers.erase(fired);
    if (plan_.firings_of(input.name) != Exploration::unlimited) ++state.firings[input.name];
  }
}

void NodeGraph::perform(const std::vector<EncodedEffect>& effects, NodeState& state,
                        StepResult& step) {
  using Kind = EncodedEffect::Kind;
  for (const EncodedEffect& effect : effects) {
    if ((plan_.check_end || plan_.ordered_timers) &&
        (effect.kind == Kind::set_timer || effect.kind == Kind::cancel_timer)) {
      const auto pending = state.timers.find(effect.bytes);
      if (pending != state.timers.end()) step.ended_timers.push_back(pending->second.input);
    }
    switch (effect.kind) {
      case Kind::send:
        check(effect.to.value() - 1 < scenario_.nodes, "a message goes to a node of the scenario");
        step.sent.push_back(
            add(Input{.node = effect.to.value() - 1,
                      .from = state.node,
                      .event = received_event(NodeId(state.node + 1), effect.bytes)}));
        break;
      case Kind::set_timer:
        state.timers[effect.bytes] = {add(Input{.kind = Input::Kind::timer,
                                                .node = state.node,
                                                .event = timer_event(effect.bytes, effect.epoch)}),
                                      effect.at};
        break;
      case Kind::cancel_timer: state.timers.erase(effect.bytes); break;
      case Kind::persist: state.writes.push_back(records_.number(effect.bytes)); break;
      case Kind::output: append_key(step.outputs, effect.bytes); break;
    }
  }
}

void NodeGraph::update_deadlines(NodeState& state, std::optional<Id> fired,
                                 const std::vector<EncodedEffect>& effects,
                                 const StepResult& step) const {
  if (!plan_.ordered_timers) return;
  Deadlines deadlines = state.deadlines ? *state.deadlines : Deadlines();
  if (fired) deadlines.fire(*fired);
  for (const Id timer : step.ended_timers) deadlines.cancel(timer);
  for (const auto& [encoded, timer] : state.timers) {
    const bool is_new = std::ranges::any_of(effects, [&, &name = encoded](const auto& effect) {
      return effect.kind == EncodedEffect::Kind::set_timer && effect.bytes == name;
    });
    if (is_new && plan_.firings_of(inputs_[timer.input].name) > 0)
      deadlines.set(timer.input, timer.at - state.clock);
  }
  deadlines.wait();
  state.deadlines = std::make_shared<const Deadlines>(std::move(deadlines));
}

std::string NodeGraph::started_event_of(const NodeState& state, const Input& restart) const {
  std::vector<std::string> records;
  for (const Id record : std::span(state.durable).subspan(restart.deleted))
    records.push_back(records_[record]);
  return started_event(records);
}

}  // namespace lockstep::sim::explore
