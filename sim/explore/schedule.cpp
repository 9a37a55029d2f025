#include "sim/explore/schedule.hpp"

#include <algorithm>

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

std::optional<Move> find_move(const Model& model, const std::vector<Move>& moves,
                              const std::string& line) {
  for (const Move& move : moves) {
    const Input& input = model.nodes.input(move.input);
    const std::string plain = line_of(input, move.kind);
    if (line == plain || line == plain + distinguishing_suffix(input)) return move;
  }
  return std::nullopt;
}

}  // namespace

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
  }
  return lines;
}

Followed follow_schedule(Model& model) {
  Followed followed{model.initial};
  if (!model.plan.schedule) return followed;
  Transitions transitions(model, Transitions::Mode::schedule);
  for (const std::string& line : *model.plan.schedule) {
    const State state = followed.state;
    followed.ends = line == end_of_schedule && &line == &model.plan.schedule->back() &&
                    transitions.is_end(state);
    if (followed.ends) break;
    const auto move = find_move(model, transitions.moves(state), line);
    if (!move) {
      followed.obstacle = "step " + std::to_string(followed.moves.size() + 1) +
                          " of the schedule is not possible: " + in_quotes(line);
      break;
    }
    const Id node = state.nodes[model.nodes.input(move->input).node];
    const Step* const step = followed.steps.emplace_back(
        move->kind == Move::Kind::lose ? nullptr : &model.nodes.step(node, move->input));
    const auto result = transitions.apply(state, *move, followed.state, &followed.moves);
    if (result == Transitions::Result::violated) followed.violations = transitions.violations();
    if (!followed.violations.empty() || (step != nullptr && step->failure)) break;
  }
  return followed;
}

}  // namespace lockstep::sim::explore
