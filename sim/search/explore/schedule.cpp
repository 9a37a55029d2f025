#include "sim/search/explore/schedule.hpp"

#include <algorithm>
#include <sstream>

#include "core/base/digest.hpp"
#include "sim/scenario/document.hpp"

namespace lockstep::sim::explore {
namespace {

std::string line_of(const Input& input, Move::Kind kind) {
  const char* const prefix = kind == Move::Kind::lose        ? "lost: "
                             : kind == Move::Kind::duplicate ? "copy: "
                             : kind == Move::Kind::forge     ? "forged: "
                                                             : "";
  return prefix + input.text;
}

// The text of a message abbreviates long values, so two messages may look the same.
std::string distinguishing_suffix(const Input& input) {
  Digest digest;
  digest.bytes(input.event);
  return " @" + digest_text(digest.value());
}

// In a schedule's line, this stands between a step and its choices.
constexpr const char* before_choices = " and chose";

std::optional<Move> find_move(Model& model, const State& state, const std::vector<Move>& moves,
                              const std::string& line) {
  for (Move move : moves) {
    const Input& input = model.nodes.input(move.input);
    std::string plain = line_of(input, move.kind);
    if (line.starts_with(plain + " @")) plain += distinguishing_suffix(input);
    if (line != plain && !line.starts_with(plain + before_choices)) continue;
    if (move.kind == Move::Kind::lose) return move;
    move.outcome = &model.nodes.step(state.nodes[input.node], move.input);
    for (; move.outcome != nullptr; move.outcome = move.outcome->alternative) {
      if (line == plain + choices_suffix(move.outcome->choices)) return move;
    }
  }
  return std::nullopt;
}

}  // namespace

std::string choices_suffix(const hosted::Choices& choices) {
  std::string text = choices.empty() ? "" : before_choices;
  for (const std::uint32_t choice : choices) text += " " + std::to_string(choice);
  return text;
}

std::string start_line(const hosted::Choices& choices) {
  return "the nodes started" + choices_suffix(choices);
}

std::optional<hosted::Choices> start_choices(const Exploration& plan) {
  if (plan.runs_first) return std::nullopt;
  hosted::Choices choices;
  if (!plan.schedule || plan.schedule->empty()) return choices;
  const std::string& line = plan.schedule->front();
  std::istringstream numbers(line.substr(std::min(line.find_first_of("0123456789"), line.size())));
  for (std::uint32_t choice = 0; numbers >> choice;) choices.push_back(choice);
  return line == start_line(choices) ? choices : hosted::Choices();
}

std::string start_obstacle(const Exploration& plan, const hosted::Choices& taken) {
  if (!plan.schedule || plan.schedule->empty() || start_choices(plan).value_or(taken) == taken)
    return {};
  return "step 1 of the schedule does not list the choices that the nodes make at the start";
}

std::vector<std::string> schedule_of(const Model& model, const std::vector<Move>& path) {
  std::unordered_map<std::string_view, int> lookalikes;
  for (Id id = 0; id < model.nodes.input_count(); ++id) {
    const Input& input = model.nodes.input(id);
    if (input.kind == Input::Kind::message) ++lookalikes[input.text];
  }
  std::vector<std::string> lines;
  for (const Move& move : path) {
    const Input& input = model.nodes.input(move.input);
    lines.push_back(line_of(input, move.kind));
    if (lookalikes[input.text] > 1) lines.back() += distinguishing_suffix(input);
    if (move.outcome != nullptr) lines.back() += choices_suffix(move.outcome->choices);
  }
  return lines;
}

Followed follow_schedule(Model& model) {
  Followed followed{model.initial};
  if (!model.plan.schedule) return followed;
  Transitions transitions(model, Transitions::Mode::schedule);
  const auto at_start = start_choices(model.plan);
  std::size_t number = 0;
  for (const std::string& line : *model.plan.schedule) {
    if (++number == 1 && at_start && !at_start->empty()) continue;
    const State state = followed.state;
    const bool is_last = &line == &model.plan.schedule->back();
    followed.ends = line == end_of_schedule && is_last && transitions.is_end(state);
    followed.repeats = line == cycle_repeats && is_last && followed.has_cycle;
    if (followed.ends || followed.repeats) break;
    if (line == cycle_begins && !std::exchange(followed.has_cycle, true)) continue;
    const auto move = find_move(model, state, transitions.moves(state), line);
    if (!move) {
      followed.obstacle =
          "step " + std::to_string(number) + " of the schedule is not possible: " + in_quotes(line);
      break;
    }
    if (followed.has_cycle) followed.cycle.push_back(state);
    const Step* const step = followed.steps.emplace_back(move->outcome);
    const auto result = transitions.apply(state, *move, followed.state, &followed.moves);
    if (result == Transitions::Result::violated) followed.violations = transitions.violations();
    if (!followed.violations.empty() || (step != nullptr && step->failure)) break;
  }
  return followed;
}

State with_fresh_bounds(Model& model, State state) {
  std::fill(state.used.begin() + State::losses, state.used.end(), 0);
  for (Id& id : state.nodes) {
    NodeState node = model.nodes.state(id);
    if (node.term > model.plan.max_term && model.plan.max_term != Exploration::unlimited)
      refuse(model.scenario, "explore.max_term",
             "a node is already in term " + std::to_string(node.term) + "; raise the bound");
    node.firings.clear();
    id = model.nodes.add(std::move(node));
  }
  return state;
}

}  // namespace lockstep::sim::explore
