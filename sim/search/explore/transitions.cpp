#include "sim/search/explore/transitions.hpp"

#include <algorithm>

#include "sim/scenario/fault_limits.hpp"
#include "sim/scenario/formats.hpp"

namespace lockstep::sim::explore {
namespace {

// A machine may answer every sync with another write. Further syncs are then moves of their own.
constexpr int max_immediate_syncs = 16;

// Reads first, so that threads do not keep taking the cache line from one another.
void raise_flag(std::atomic<bool>& flag) {
  if (!flag) flag = true;
}

// While the search looks ahead, this stands for a step that has not been computed.
const Step unknown_step{};

// For a checker that sees only the cluster, all steps that leave the cluster as it is are alike.
std::uint64_t check_key(const Model& model, Id checker, const Step& step) {
  const bool is_alike = step.after == step.before && model.checkers &&
                        model.checkers->rules().inputs == CheckedRules::Inputs::cluster &&
                        step.outputs.empty() && !step.failure;
  return pair_key(checker, is_alike ? UINT32_MAX : step.id);
}

}  // namespace

const Step& Transitions::step_of(const State& state, Id input) {
  return step_from(state.nodes[model_.nodes.input(input).node], input);
}

const Step& Transitions::step_from(Id node, Id input) {
  const Step* const known = steps_.find(pair_key(node, input));
  return known != nullptr ? *known : fetch_step(node, input);
}

[[gnu::noinline]] const Step& Transitions::fetch_step(Id node, Id input) {
  const std::lock_guard lock(model_.lock);
  if (looks_ahead_ && model_.nodes.known_step(node, input) == nullptr) return unknown_step;
  const Step& step = model_.nodes.step(node, input, mode_ == Mode::recompute);
  if (mode_ != Mode::recompute) steps_.put(pair_key(node, input), step);
  return step;
}

const Checked& Transitions::check_of(Id checker, const Step& step) {
  return checks_.get(check_key(model_, checker, step), [&] { return &fetch_check(checker, step); });
}

[[gnu::noinline]] const Checked& Transitions::fetch_check(Id checker, const Step& step) {
  static const Checked unchecked;
  const std::lock_guard lock(model_.lock);
  return model_.checkers ? model_.checkers->check_step(checker, step) : unchecked;
}

void Transitions::look_ahead(const State& state) {
  const Cuts before = cuts;
  looks_ahead_ = true;
  for (const Move& move : moves(state)) {
    if (move.kind == Move::Kind::lose) continue;
    for (const Step* step = &step_of(state, move.input); step != nullptr; step = step->alternative)
      note_ahead(state.checker, *step);
  }
  looks_ahead_ = false;
  cuts = before;
}

void Transitions::note_ahead(Id checker, const Step& step) {
  if (&step != &unknown_step && is_within_terms(step)) ahead_.push_back({checker, &step});
}

// Leaves the results in the cache, and on their way into the processor's cache.
void Transitions::check_round(std::span<const StepToCheck> round) {
  const auto key_of = [&](const StepToCheck& one) {
    return check_key(model_, one.checker, *one.step);
  };
  const auto look_up = [&](std::span<const StepToCheck> steps, const auto& use) {
    constexpr std::size_t distance = 16;
    for (std::size_t i = 0; i < steps.size(); ++i) {
      if (i + distance < steps.size()) checks_.prefetch(key_of(steps[i + distance]));
      use(i, checks_.find(key_of(steps[i])));
    }
  };
  std::vector<StepToCheck> unknown;
  look_up(round, [&](std::size_t i, const Checked* known) {
    if (known == nullptr) unknown.push_back(round[i]);
  });
  std::unique_lock lock(model_.lock);
  const std::vector<const Checked*> results = model_.checkers->check_together(unknown);
  lock.unlock();
  look_up(unknown, [&](std::size_t i, const Checked* known) {
    if (known == nullptr && results[i] != nullptr) checks_.put(key_of(unknown[i]), *results[i]);
  });
  look_up(round, [](std::size_t, const Checked* known) { __builtin_prefetch(known); });
}

// Each further round follows the immediate syncs, as sync_at_once() will.
void Transitions::check_ahead() {
  for (int syncs = 0; !ahead_.empty(); ++syncs) {
    const std::vector<StepToCheck> round = std::exchange(ahead_, {});
    check_round(round);
    if (!plan_.immediate_syncs || syncs == max_immediate_syncs) return;
    looks_ahead_ = true;
    for (const auto& [checker, step] : round) {
      const std::vector<Id>& pending = model_.nodes.state(step->after).syncs;
      if (pending.empty()) continue;
      const Checked& checked = check_of(checker, *step);
      const Step& sync = step_from(step->after, pending.back());
      if (checked.violations.empty() && sync.choices.empty()) note_ahead(checked.after, sync);
    }
    looks_ahead_ = false;
  }
}

bool Transitions::allows(Cuts::Bound bound, bool within) {
  if (within || mode_ == Mode::schedule) return true;
  ++cuts.counts[bound];
  return false;
}

// Without ordering, this skips only the further copies of a message.
bool Transitions::is_next_on_link(const State& state, std::size_t index) const {
  if (index == 0) return true;
  const Id previous = state.messages[index - 1], message = state.messages[index];
  if (!model_.scenario.network.fifo) return previous != message;
  return model_.nodes.input(previous).link() != model_.nodes.input(message).link();
}

bool Transitions::has_role_for(const State& state, Id message) const {
  const Input& input = model_.nodes.input(message);
  if (input.only_to == nullptr) return true;
  const NodeState& node = receiver(state, message);
  return input.guard != 0 ? (node.guards_met & input.guard) != 0 : plays(node.role, *input.only_to);
}

bool Transitions::can_receive(const State& state, Id message) {
  return receiver(state, message).machine && allows(Cuts::only_to, has_role_for(state, message));
}

// A message to a node that is down is lost without any fault of the network. That needs a move only
// where it differs from leaving the message in flight forever.
bool Transitions::can_lose(const State& state, Id message) {
  if (receiver(state, message).machine)
    return !model_.is_local(model_.nodes.input(message)) &&
           allows(Cuts::losses, state.used[State::losses] < plan_.losses);
  return model_.scenario.network.fifo || plan_.timers_wait || plan_.check_end ||
         plan_.max_in_flight != Exploration::unlimited || mode_ == Mode::schedule;
}

// No write is pending, and no message can be delivered that would make a difference.
[[gnu::noinline]] bool Transitions::is_quiet(const State& state) {
  for (const Id node : state.nodes) {
    if (!model_.nodes.state(node).writes.empty()) return false;
  }
  for (std::size_t i = 0; i < state.messages.size(); ++i) {
    const Id message = state.messages[i];
    if (is_next_on_link(state, i) && receiver(state, message).machine &&
        has_role_for(state, message) &&
        (model_.scenario.network.fifo || !step_of(state, message).idle))
      return false;
  }
  return true;
}

bool Transitions::is_end(const State& state) {
  for (const Id node : state.nodes) {
    for (const auto& timer : model_.nodes.state(node).timer_choices) {
      if (timer.explored) return false;
    }
  }
  if (!is_quiet(state)) return false;
  std::vector<Move> requests;
  add_request_moves(state, requests);
  return requests.empty();
}

std::vector<Id> Transitions::duties(const State& state) {
  std::vector<Id> inputs;
  for (std::size_t i = 0; i < state.messages.size(); ++i) {
    const Id message = state.messages[i];
    if (is_next_on_link(state, i) && receiver(state, message).machine &&
        has_role_for(state, message))
      inputs.push_back(message);
  }
  for (const Id id : state.nodes) {
    const NodeState& node = model_.nodes.state(id);
    for (const auto& [encoded, timer] : node.timers) {
      if (plan_.firings_of(model_.nodes.input(timer.input).name) > 0) inputs.push_back(timer.input);
    }
    if (!node.syncs.empty()) inputs.push_back(node.syncs.back());
  }
  std::vector<Move> requests;
  add_request_moves(state, requests);
  for (const Move& request : requests) inputs.push_back(request.input);
  return inputs;
}

[[gnu::flatten]] const std::vector<Move>& Transitions::moves(const State& state) {
  moves_.clear();
  add_message_moves(state);
  add_request_moves(state, moves_);
  const bool quiet = !plan_.timers_wait || is_quiet(state);
  for (const Id node : state.nodes) add_node_moves(state, model_.nodes.state(node), quiet);
  return moves_;
}

void Transitions::add_message_moves(const State& state) {
  for (std::uint32_t i = 0; i < state.messages.size(); ++i) {
    const Id message = state.messages[i];
    if (!is_next_on_link(state, i)) continue;
    if (can_receive(state, message)) {
      moves_.push_back({Move::Kind::deliver, message, i});
      if (plan_.duplicates != Exploration::unlimited &&
          !model_.is_local(model_.nodes.input(message)) &&
          allows(Cuts::duplicates, state.used[State::duplicates] < plan_.duplicates))
        moves_.push_back({Move::Kind::duplicate, message, i});
    }
    if (can_lose(state, message)) moves_.push_back({Move::Kind::lose, message, i});
  }
  for (const Id message : model_.forged) {
    if (can_receive(state, message)) moves_.push_back({Move::Kind::forge, message});
  }
}

void Transitions::add_request_moves(const State& state, std::vector<Move>& moves) {
  for (std::uint32_t i = 0; i < model_.requests.size(); ++i) {
    if ((state.used[State::requests] >> i & 1) == 0 && receiver(state, model_.requests[i]).machine)
      moves.push_back({Move::Kind::request, model_.requests[i], i});
  }
  if (state.used[State::proposals] == plan_.proposals) return;
  for (const Id proposal : model_.proposals[state.used[State::proposals]]) {
    if (!receiver(state, proposal).machine) continue;
    const Step& step = step_of(state, proposal);
    const bool rejected =
        step.after == step.before && step.sent.empty() && !step.failure && step.choices.empty();
    // A service may answer a read without any other effect.
    if (!rejected || model_.scenario.format->definition || judge(state, step) == Result::violated)
      moves.push_back({Move::Kind::propose, proposal});
  }
}

void Transitions::add_node_moves(const State& state, const NodeState& node, bool quiet) {
  const auto add = [&](Id input) { moves_.push_back({Move::Kind::local, input}); };
  if (!node.machine) {
    if (node.can_start && allows(Cuts::restarts, state.used[State::restarts] < plan_.restarts)) {
      add(node.restart);
      for (const Id restart : node.deleting_restarts) add(restart);
    }
    return;
  }
  for (const Id sync : node.syncs) add(sync);
  for (const auto& timer : node.timer_choices) {
    if (allows(Cuts::timers, timer.allowed) && allows(Cuts::timers_wait, quiet)) add(timer.input);
  }
  if (const auto& limits = model_.scenario.limits) {
    FaultLimits::Nodes down;
    for (const Id id : state.nodes) {
      if (const NodeState& other = model_.nodes.state(id); !other.machine) down.insert(other.node);
    }
    if (!limits->may_crash(node.node, down, {})) return;
  }
  if (allows(Cuts::crashes, state.used[State::crashes] < plan_.crashes)) {
    for (const Id crash : node.crashes) add(crash);
  }
  if (allows(Cuts::wipes, state.used[State::wipes] < plan_.wipes)) add(node.wipe);
}

auto Transitions::apply(const State& from, const Move& move, State& to, std::vector<Move>* path)
    -> Result {
  return advance(from, move, to = from, path);
}

auto Transitions::advance(const State& from, const Move& move, State& to, std::vector<Move>* path)
    -> Result {
  if (path != nullptr) path->push_back(move);
  change_ = {.node = model_.nodes.input(move.input).node,
             .messages = move.kind == Move::Kind::lose};
  if (move.kind == Move::Kind::lose) {
    next_outcome_ = nullptr;
    charge(to, move);
    return Result::moved;
  }
  const Step& step =
      move.outcome != nullptr ? *move.outcome : step_from(from.nodes[change_.node], move.input);
  next_outcome_ = step.alternative;
  if (path != nullptr) path->back().outcome = &step;
  if (const Result result = judge(from, step); result != Result::moved) return result;
  if (step.idle && checked_->after == from.checker) {
    const bool stays = move.kind == Move::Kind::forge || move.kind == Move::Kind::duplicate ||
                       (move.kind == Move::Kind::deliver && model_.repeats(move.input));
    if (stays) return Result::unchanged;
  }
  charge(to, move);
  take(to, step);
  Result result = Result::moved;
  if (mode_ != Mode::schedule && plan_.immediate_syncs) result = sync_at_once(to, move.input, path);
  if (mode_ != Mode::schedule && result == Result::moved) {
    drop_dead_messages(to, path);
    const bool fits = to.messages.size() <= plan_.max_in_flight || !overfills_link(to, from);
    if (!allows(Cuts::max_in_flight, fits)) result = Result::cut;
  }
  // take() has noted any addition, so an equal size means that nothing was removed.
  change_.messages = change_.messages || to.messages.size() != from.messages.size();
  return result;
}

void Transitions::undo(const State& from, State& to) const {
  to.checker = from.checker;
  to.used = from.used;
  to.nodes[change_.node] = from.nodes[change_.node];
  if (change_.messages) to.messages = from.messages;
}

bool Transitions::is_within_terms(const Step& step) const {
  return plan_.max_term == Exploration::unlimited ||
         model_.nodes.state(step.after).term <= plan_.max_term;
}

auto Transitions::judge(const State& state, const Step& step) -> Result {
  if (!allows(Cuts::max_term, is_within_terms(step))) return Result::cut;
  checked_ = &check_of(state.checker, step);
  return checked_->violations.empty() ? Result::moved : Result::violated;
}

void Transitions::take(State& state, const Step& step) {
  raise_flag(step.taken);
  state.checker = checked_->after;
  state.nodes[change_.node] = step.after;
  if (!step.sent.empty() || model_.local_delivery) pass_messages(state, step);
}

[[gnu::noinline]] void Transitions::pass_messages(State& state, const Step& step) {
  if (!step.sent.empty()) change_.messages = true;
  for (const Id message : step.sent) model_.send(state, message);
  if (!model_.local_delivery || model_.nodes.state(step.after).machine) return;
  std::erase_if(state.messages, [&](Id message) {
    return model_.is_local(model_.nodes.input(message)) && !receiver(state, message).machine;
  });
}

void Transitions::charge(State& state, const Move& move) const {
  const auto remove = [&] { state.messages.erase(state.messages.begin() + move.index); };
  switch (move.kind) {
    case Move::Kind::deliver:
      if (!model_.repeats(move.input)) remove();
      break;
    case Move::Kind::lose:
      if (receiver(state, move.input).machine && plan_.losses != Exploration::unlimited)
        ++state.used[State::losses];
      remove();
      break;
    case Move::Kind::duplicate: ++state.used[State::duplicates]; break;
    case Move::Kind::request: state.used[State::requests] |= 1u << move.index; break;
    case Move::Kind::propose: ++state.used[State::proposals]; break;
    case Move::Kind::forge: break;
    case Move::Kind::local:
      const Input::Kind kind = model_.nodes.input(move.input).kind;
      if (kind == Input::Kind::crash) ++state.used[State::crashes];
      if (kind == Input::Kind::wipe) ++state.used[State::wipes];
      if (kind == Input::Kind::restart) ++state.used[State::restarts];
  }
}

[[gnu::noinline]] auto Transitions::sync_at_once(State& state, Id input, std::vector<Move>* path)
    -> Result {
  for (int i = 0; i < max_immediate_syncs && !receiver(state, input).syncs.empty(); ++i) {
    const Step& step = step_of(state, receiver(state, input).syncs.back());
    if (!step.choices.empty()) break;  // each of its outcomes is a move of its own
    if (path != nullptr) path->push_back({Move::Kind::local, step.input});
    if (const Result result = judge(state, step); result != Result::moved) return result;
    take(state, step);
  }
  return Result::moved;
}

void Transitions::drop_dead_messages(State& state, std::vector<Move>* path) {
  if (plan_.drop_ignored || model_.nodes.has_down_state()) drop_messages(state, path);
}

[[gnu::noinline]] void Transitions::drop_messages(State& state, std::vector<Move>* path) {
  const auto is_down = [&](Id node) { return !model_.nodes.state(node).machine; };
  if (!plan_.drop_ignored && std::none_of(state.nodes.begin(), state.nodes.end(), is_down)) return;
  const auto drop = [&](Move::Kind kind, Id message) {
    if (path != nullptr && lists_drops) path->push_back({kind, message});
    return true;
  };
  std::erase_if(state.messages, [&](Id message) {
    const NodeState& node = receiver(state, message);
    if (!node.machine)
      return (!node.can_start || state.used[State::restarts] >= plan_.restarts) &&
             drop(Move::Kind::lose, message);
    if (!plan_.drop_ignored) return false;
    const Step& step = step_of(state, message);
    if (!step.idle || step.must_keep) return false;
    raise_flag(step.dropped);
    return drop(Move::Kind::deliver, message);
  });
}

// A link that is too full at the start of the search may still drain.
[[gnu::noinline]] bool Transitions::overfills_link(const State& state, const State& before) const {
  return std::any_of(state.messages.begin(), state.messages.end(), [&](Id message) {
    const auto load = [&, link = model_.nodes.input(message).link()](const State& of) {
      return std::count_if(of.messages.begin(), of.messages.end(),
                           [&](Id other) { return model_.nodes.input(other).link() == link; });
    };
    const auto now = load(state);
    return now > plan_.max_in_flight && now > load(before);
  });
}

}  // namespace lockstep::sim::explore
