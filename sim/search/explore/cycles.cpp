#include "sim/search/explore/cycles.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <numeric>

#include "sim/check/state_key.hpp"
#include "sim/hosted/definition.hpp"
#include "sim/scenario/document.hpp"
#include "sim/scenario/formats.hpp"
#include "sim/scenario/ignored_rules.hpp"
#include "sim/search/explore/fair_graph.hpp"
#include "sim/world/declared_checks.hpp"

namespace lockstep::sim::explore {
namespace {

std::vector<Id> all_vertices(const FairGraph& graph) {
  std::vector<Id> all(graph.vertices.size());
  std::iota(all.begin(), all.end(), 0);
  return all;
}

// A timer that is cancelled or set again is no longer the one that was pending.
std::vector<Id> duties_fulfilled_by(const Move& move, const Step* step) {
  if (move.kind == Move::Kind::lose) return {};
  std::vector<Id> duties = step->ended_timers;
  if (move.kind != Move::Kind::forge) duties.push_back(move.input);
  return duties;
}

const Violation* violation_of_rule(const std::vector<Violation>& all, const std::string& rule) {
  const auto found = std::ranges::find(all, rule, &Violation::rule);
  return found == all.end() ? nullptr : &*found;
}

// A timer may fire at any time in a search, and an early timeout unsettles even a correct protocol.
// A condition that keeps turning false is therefore a violation only where no timer is pending.
bool includes_timer(const Model& model, const std::vector<Id>& duties) {
  return std::ranges::any_of(
      duties, [&](Id duty) { return model.nodes.input(duty).kind == Input::Kind::timer; });
}

// The cluster can return to a state only if some node can. This test is cheap.
bool can_a_node_repeat(const NodeGraph& nodes) {
  FairGraph graph;
  graph.vertices.resize(nodes.state_count());
  graph.fulfilled.resize(1);
  for (Id id = 0; id < nodes.step_count(); ++id) {
    const Step& step = nodes.step(id);
    const Input::Kind kind = nodes.input(step.input).kind;
    if (step.taken && !step.idle && (kind == Input::Kind::message || kind == Input::Kind::timer))
      graph.vertices[step.before].edges.push_back({step.after, 0});
  }
  return !graph.fair_components(all_vertices(graph)).empty();
}

class CycleFinder {
 public:
  CycleFinder(Model& model, const StateSet& states, const std::vector<StateRef>& expanded,
              const std::function<bool()>& stopped)
      : model_(model), states_(states), refs_(expanded), stopped_(stopped) {}

  FoundCycles run() {
    if (!build()) return {};
    const auto components = graph_.fair_components(all_vertices(graph_));
    for (const auto& component : components) {
      found_.coverage.states += component.size();
      if (!judge(component)) return std::move(found_);
    }
    for (const std::string& rule : rules_) {
      if (add_livelock(components, rule)) continue;
      const auto is_false = [&](const auto& entry) {
        const Violation* const violation = violation_of_rule(entry.second, rule);
        return violation != nullptr && !violation->text.empty();
      };
      if (std::ranges::any_of(verdicts_, is_false)) found_.coverage.unsteady.insert(rule);
    }
    if (found_.livelocks.empty()) add_unsteady_cycles();
    if (found_.livelocks.empty() && has_livelock_with_held_timers())
      found_.coverage.cut_by.insert(model_.plan.timers_wait ? "timers_wait" : "timer_order");
    return std::move(found_);
  }

 private:
  const State& load(Id vertex) {
    state_.unpack(states_.bytes(refs_[vertex]));
    return state_;
  }

  bool build() {
    std::unordered_map<std::string_view, Id> numbers(refs_.size());
    for (Id i = 0; i < refs_.size(); ++i) numbers.emplace(states_.bytes(refs_[i]), i);
    graph_.vertices.resize(refs_.size());
    for (Id i = 0; i < refs_.size(); ++i) {
      if (i % 64 == 0 && stopped_()) return false;
      graph_.vertices[i].duties = transitions_.duties(load(i));
      for (const Move& move : transitions_.moves(state_)) add_edges(i, move, numbers);
    }
    return true;
  }

  void add_edges(Id from, Move move, const std::unordered_map<std::string_view, Id>& numbers) {
    do {
      path_.clear();
      const auto result = transitions_.apply(state_, move, next_, &path_);
      move.outcome = transitions_.next_outcome();
      if (result != Transitions::Result::moved || next_.used != state_.used) continue;
      bytes_.clear();
      next_.pack(bytes_);
      if (const auto to = numbers.find(bytes_); to != numbers.end())
        graph_.vertices[from].edges.push_back({to->second, action_of(path_.front())});
    } while (move.outcome != nullptr);
  }

  Id action_of(const Move& move) {
    const Id action = action_numbers_.number(std::array{
        static_cast<Id>(move.kind), move.index, move.outcome ? move.outcome->id : move.input});
    if (action == actions_.size()) {
      actions_.push_back(move);
      graph_.fulfilled.push_back(duties_fulfilled_by(move, move.outcome));
    }
    return action;
  }

  const std::vector<Violation>& verdict_at(Id vertex) {
    const State& state = load(vertex);
    const auto [entry, is_new] = verdicts_.try_emplace(state_key(state.checker, state.nodes));
    if (is_new) entry->second = model_.checkers->check_liveness(state.checker, state.nodes);
    return entry->second;
  }

  // Returns false if the search must stop, or if a check has thrown an exception.
  bool judge(const std::vector<Id>& component) {
    for (const Id vertex : component) {
      if (stopped_()) return false;
      for (const Violation& violation : verdict_at(vertex)) {
        if (!is_guard(violation.rule)) continue;
        add_cycle(violation, component, vertex);
        return false;
      }
    }
    return true;
  }

  bool add_livelock(const std::vector<std::vector<Id>>& components, const std::string& rule) {
    std::vector<Id> unsettled;
    for (const auto& component : components) {
      for (const Id vertex : component) {
        if (violation_of_rule(verdict_at(vertex), rule) != nullptr) unsettled.push_back(vertex);
      }
    }
    return add_cycle_among(std::move(unsettled), rule);
  }

  void add_unsteady_cycles() {
    for (const std::string& rule : found_.coverage.unsteady) {
      if (!must_stay_true(model_.scenario, rule)) continue;
      std::vector<Id> untimed = all_vertices(graph_);
      std::erase_if(untimed, [&](Id vertex) {
        return includes_timer(model_, graph_.vertices[vertex].duties);
      });
      add_cycle_among(std::move(untimed), rule);
    }
  }

  // Looks for a fair cycle that begins in a state in which the condition is false.
  bool add_cycle_among(std::vector<Id> vertices, const std::string& rule) {
    for (const auto& component : graph_.fair_components(std::move(vertices))) {
      for (const Id vertex : component) {
        const Violation* const violation = violation_of_rule(verdict_at(vertex), rule);
        if (violation == nullptr || violation->text.empty()) continue;
        add_cycle(*violation, component, vertex);
        return true;
      }
    }
    return false;
  }

  void add_cycle(const Violation& violation, const std::vector<Id>& component, Id entry) {
    Livelock& added = found_.livelocks.emplace_back(Livelock{violation, refs_[entry], {}});
    for (const auto& edge : graph_.fair_cycle(component, entry))
      added.cycle.push_back(actions_[edge.action]);
  }

  // A cycle on which the model never lets a timer fire is unfair. But the search has then not seen
  // whether that timer would end the cycle.
  bool has_livelock_with_held_timers() {
    if (!model_.plan.timers_wait && !model_.plan.ordered_timers) return false;
    for (Id i = 0; i < refs_.size(); ++i) {
      std::vector<Id> possible;
      for (const Move& move : transitions_.moves(load(i))) possible.push_back(move.input);
      std::erase_if(graph_.vertices[i].duties, [&](Id duty) {
        return model_.nodes.input(duty).kind == Input::Kind::timer &&
               std::ranges::count(possible, duty) == 0;
      });
    }
    const auto components = graph_.fair_components(all_vertices(graph_));
    const bool has_one =
        !std::ranges::all_of(components, [&](const auto& component) { return judge(component); }) ||
        std::ranges::any_of(rules_, [&](auto& rule) { return add_livelock(components, rule); });
    found_.livelocks.clear();
    return has_one;
  }

  Model& model_;
  const StateSet& states_;
  const std::vector<StateRef>& refs_;  // by vertex
  const std::function<bool()>& stopped_;
  std::vector<std::string> rules_ = liveness_rules(model_.scenario, model_.checkers->rules());
  Transitions transitions_{model_, Transitions::Mode::search};
  State state_ = model_.initial, next_;
  std::vector<Move> path_;
  std::string bytes_;
  FairGraph graph_;
  InternedRows action_numbers_;
  std::vector<Move> actions_;
  std::unordered_map<std::string, std::vector<Violation>> verdicts_;  // by checker and nodes
  FoundCycles found_;
};

std::string why_no_fair_cycle(Model& model, const Followed& followed) {
  if (followed.cycle.empty() || followed.cycle.front() != followed.state)
    return "the cycle of the schedule does not return to its first state";
  std::set<Id> done;
  for (auto i = followed.moves.size() - followed.cycle.size(); i < followed.moves.size(); ++i) {
    for (const Id duty : duties_fulfilled_by(followed.moves[i], followed.steps[i]))
      done.insert(duty);
  }
  Transitions transitions(model, Transitions::Mode::schedule);
  for (const State& state : followed.cycle) {
    for (const Id duty : transitions.duties(state)) {
      if (!done.contains(duty))
        return "the cycle of the schedule is unfair, because it lacks the step " +
               in_quotes(model.nodes.input(duty).text);
    }
  }
  return {};
}

std::string cycle_remark(const Model& model, const Followed& followed, const char* failure) {
  const std::size_t length = followed.cycle.size();
  std::string text =
      fmt::format("; it {} on a fair cycle of {} step{}", failure, length, length == 1 ? "" : "s");
  std::set<std::string> off;
  for (const Id node : followed.state.nodes) {
    for (const auto& timer : model.nodes.state(node).timer_choices) {
      if (!timer.explored) off.insert(in_quotes(model.nodes.input(timer.input).name));
    }
  }
  if (!off.empty())
    text += fmt::format(", while explore.timers turns off {}", fmt::join(off, ", "));
  return text;
}

}  // namespace

std::vector<std::string> liveness_rules(const Scenario& scenario, const CheckedRules& rules) {
  if (!plan_of(scenario).check_end) return {};
  std::vector<std::string> names = scenario.format->liveness_rules;
  if (scenario.format->byzantine) names.emplace_back("progress");
  std::erase_if(names, [&](const std::string& rule) {
    return std::ranges::count(rules.at_end, rule) + std::ranges::count(rules.partly, rule) == 0 ||
           is_ignored(scenario, rule);
  });
  return names;
}

bool must_stay_true(const Scenario& scenario, const std::string& rule) {
  const auto& definition = scenario.format->definition;
  return definition && std::ranges::count(definition->description().liveness, rule) > 0;
}

FoundCycles find_cycles(Model& model, const StateSet& states, const std::vector<StateRef>& expanded,
                        const std::function<bool()>& stopped) {
  if (!can_a_node_repeat(model.nodes)) return {};
  return CycleFinder(model, states, expanded, stopped).run();
}

bool has_exhausted_timer(const NodeGraph& nodes) {
  for (Id id = 0; id < nodes.step_count(); ++id) {
    if (!nodes.step(id).taken) continue;
    for (const auto& timer : nodes.state(nodes.step(id).after).timer_choices) {
      if (timer.explored && !timer.allowed) return true;
    }
  }
  return false;
}

std::vector<Violation> judge_cycle(Model& model, Followed& followed) {
  followed.obstacle = model.plan.check_end ? why_no_fair_cycle(model, followed)
                                           : "a cycle is judged only with explore.check_end";
  if (!followed.obstacle.empty()) return {};
  const auto rules = liveness_rules(model.scenario, model.checkers->rules());
  Transitions transitions(model, Transitions::Mode::schedule);
  std::vector<Violation> lasting, unsteady;
  for (const State& state : followed.cycle) {
    const auto found = model.checkers->check_liveness(state.checker, state.nodes);
    for (const Violation& one : found) {
      if (is_guard(one.rule)) return {one};
      if (&state != &followed.cycle.front() || one.text.empty() ||
          std::ranges::count(rules, one.rule) == 0 || violation_of_rule(lasting, one.rule))
        continue;
      const auto described = [&](const char* failure) {
        return Violation{one.rule, one.text + cycle_remark(model, followed, failure), nobody, {}};
      };
      lasting.push_back(described("never comes true"));
      if (must_stay_true(model.scenario, one.rule))
        unsteady.push_back(described("does not stay true"));
    }
    if (includes_timer(model, transitions.duties(state))) unsteady.clear();
    std::erase_if(lasting, [&](auto& one) { return !violation_of_rule(found, one.rule); });
  }
  return lasting.empty() ? unsteady : lasting;
}

}  // namespace lockstep::sim::explore
