// The view of a schedule of `explore`: its first lines, and the moves that the search could make
// next.
#include <algorithm>
#include <map>
#include <utility>
#include <variant>

#include "core/text/to_text.hpp"
#include "sim/program/debug/trace_window.hpp"
#include "sim/program/debug/trigger_watch.hpp"
#include "sim/program/debug/view.hpp"
#include "sim/search/explore/schedule.hpp"

namespace lockstep::sim::debugger {
namespace {

using explore::Input;
using explore::Move;

constexpr std::size_t most_outcomes = 8;  // offered for a step that makes random choices

Scenario first_lines(Scenario scenario, std::size_t count) {
  auto plan = std::make_shared<Exploration>(*scenario.exploration);
  plan->schedule->resize(count);
  scenario.exploration = std::move(plan);
  return scenario;
}

std::string move_label(const Move& move, const Input& input) {
  if (move.kind == Move::Kind::lose) return "Drop";
  if (move.kind == Move::Kind::duplicate) return "Deliver a copy";
  switch (input.kind) {
    case Input::Kind::message: return move.kind == Move::Kind::forge ? "Forge" : "Deliver";
    case Input::Kind::request: return "Send";
    case Input::Kind::timer: return "Fire";
    case Input::Kind::sync: return "Complete";
    case Input::Kind::wipe: return "Wipe";
    case Input::Kind::restart: return "Restart";
    case Input::Kind::crash: break;
  }
  return input.writes == 0 ? "Crash" : "Crash after write " + std::to_string(input.writes);
}

Json input_entry(const Scenario& scenario, const Input& input) {
  const std::string node = display_name(NodeId(input.node + 1));
  const bool is_sync = input.kind == Input::Kind::sync;
  const bool is_message = input.kind == Input::Kind::message;
  Json entry{{"kind", is_message                         ? "message"
                      : input.kind == Input::Kind::timer ? "timer"
                                                         : "other"},
             {"to", node},
             {"name", is_sync ? "disk write" : input.name},
             {"actions", Json::array()}};
  if (input.kind != Input::Kind::timer) entry["text"] = input.text.substr(node.size() + 1);
  const Endpoints endpoints{scenario.nodes, scenario.workload.clients};
  if (is_message) entry["from"] = display_name(endpoints.id(input.from));
  return entry;
}

// Each possible move, once for each outcome of the machine's random choices.
std::vector<Move> possible_moves(explore::Model& model, const explore::State& state) {
  explore::Transitions transitions(model, explore::Transitions::Mode::schedule);
  std::vector<Move> moves;
  for (Move move : transitions.moves(state)) {
    if (move.kind == Move::Kind::lose) {
      moves.push_back(move);
      continue;
    }
    move.outcome = &model.nodes.step(state.nodes[model.nodes.input(move.input).node], move.input);
    for (std::size_t i = 0; i < most_outcomes && move.outcome != nullptr; ++i) {
      moves.push_back(move);
      move.outcome = move.outcome->alternative;
    }
  }
  return moves;
}

void add_moves(explore::Model& model, const explore::State& reached, Json& state) {
  const std::vector<Move> moves = possible_moves(model, reached);
  const std::vector<std::string> lines = explore::schedule_of(model, moves);
  std::map<explore::Id, std::size_t> places;  // in the list of pending events
  for (std::size_t i = 0; i < moves.size(); ++i) {
    const Input& input = model.nodes.input(moves[i].input);
    std::string label = move_label(moves[i], input);
    if (moves[i].outcome != nullptr) label += explore::choices_suffix(moves[i].outcome->choices);
    Json offered = action(label, lines[i], true);
    if (input.event.empty()) {
      state["nodes"][input.node]["actions"].push_back(std::move(offered));
      continue;
    }
    const auto [place, is_new] = places.try_emplace(moves[i].input, state["pending"].size());
    if (is_new) state["pending"].push_back(input_entry(model.scenario, input));
    state["pending"][place->second]["actions"].push_back(std::move(offered));
  }
}

void follow(const Scenario& scenario,
            const std::function<void(explore::Model&, const explore::Followed&)>& visit) {
  const hosted::ChoiceScope scope(explore::start_choices(*scenario.exploration));
  explore::visit_start(scenario, [&](DirectedWorld& world) {
    explore::Model model(scenario, world);
    visit(model, explore::follow_schedule(model));
  });
}

// The first line after `watch_after` that causes a violation or the trigger's event.
std::optional<std::pair<std::uint64_t, const char*>> first_event(const Scenario& scenario,
                                                                 const Destination& destination,
                                                                 std::size_t first_move) {
  std::optional<TriggerWatch> trigger;
  if (destination.trigger) trigger.emplace(*destination.trigger, scenario.nodes);
  std::optional<std::pair<std::uint64_t, const char*>> found;
  RunOptions options;
  options.listener = [&](TraceLine&& line) {
    const bool triggers = trigger && trigger->matches(line);
    const Instant at = std::visit([](const auto& one) { return one.at; }, line);
    const Duration elapsed = std::max(at - scenario.exploration->from, Duration(0));
    const auto position =
        first_move + static_cast<std::uint64_t>(elapsed.ns() / explore::step_distance.ns());
    if (found || position <= *destination.watch_after) return;
    if (triggers) found = {position, "trigger"};
    if (std::holds_alternative<TracedViolation>(line)) found = {position, "violation"};
  };
  (void)execute(scenario, FabricKind::loop, options);
  return found;
}

}  // namespace

View view_of_schedule(Scenario scenario, const Destination& destination) {
  const std::size_t length = scenario.exploration->schedule->size();
  const auto at_start = explore::start_choices(*scenario.exploration);
  const std::size_t first_move = at_start && !at_start->empty() ? 1 : 0;
  std::uint64_t position = std::clamp<std::uint64_t>(destination.position, first_move, length);
  Json state{{"stopped_by", ""}, {"pending", Json::array()}, {"warnings", Json::array()}};
  if (destination.watch_after) {
    const auto found = first_event(scenario, destination, first_move);
    if (found && found->first <= position) std::tie(position, state["stopped_by"]) = *found;
  }
  scenario = first_lines(std::move(scenario), position);
  TraceWindow trace;
  RunOptions options;
  options.listener = [&](TraceLine&& line) { trace.add(std::move(line)); };
  const Outcome outcome = execute(scenario, FabricKind::loop, options);
  state["position"] = position;
  state["time"] = outcome.ended.ns();
  state["ended"] = position == length;
  state["nodes"] = trace.nodes(scenario.nodes);
  follow(scenario, [&](explore::Model& model, const explore::Followed& followed) {
    const explore::Step* const last = followed.steps.empty() ? nullptr : followed.steps.back();
    const bool goes_on = !followed.ends && !followed.repeats && followed.obstacle.empty() &&
                         !(last && last->failure);
    if (!followed.obstacle.empty()) state["warnings"].push_back(followed.obstacle);
    if (followed.repeats && outcome.verdict == RunVerdict::undecided)
      state["warnings"].push_back(outcome.reasons.back());
    state["editable"] = goes_on;
    if (goes_on) add_moves(model, followed.state, state);
    for (const auto& [from, to] : model.links.cut_links())
      state["cuts"].push_back(Json::array({display_name(from), display_name(to)}));
  });
  return {std::move(state), trace.diagram(scenario, outcome)};
}

}  // namespace lockstep::sim::debugger
