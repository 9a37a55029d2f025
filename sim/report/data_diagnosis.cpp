#include "sim/report/data_diagnosis.hpp"

#include <cstddef>
#include <cstdint>
#include <iterator>
#include <string>
#include <string_view>
#include <variant>

#include "sim/base/member_name.hpp"
#include "sim/world/trace/operations_json.hpp"

namespace lockstep::sim {
namespace {

using diagnosis::LinkedStep;

std::int64_t number_or_absent(const LinkedStep* step) {
  return step == nullptr ? absent : static_cast<std::int64_t>(step->traced.number);
}

// A stored summary may be damaged, so a member of another type counts as missing.
std::string string_member(const nlohmann::json& object, const char* name) {
  const auto found = object.find(name);
  return found != object.end() && found->is_string() ? found->get<std::string>() : "";
}

// For each node, the number and the state of its last step up to `last`.
Column states_up_to(std::uint64_t last, StringTable& strings, const Rows& rows,
                    const diagnosis::TraceIndex& trace) {
  std::vector<const LinkedStep*> latest(rows.nodes);
  for (const LinkedStep& step : trace.steps) {
    const TracedStep& traced = step.traced;
    if (traced.number > last) break;
    if (step.is_of_adversary()) continue;
    if (traced.node != nobody && !is_client(traced.node) && !traced.second_copy)
      latest[traced.node.value() - 1] = &step;
  }
  Column states;
  for (const LinkedStep* step : latest) {
    states.push_back(number_or_absent(step));
    states.push_back(step == nullptr ? absent : strings.at(step->traced.state));
  }
  return states;
}

}  // namespace

std::vector<diagnosis::ExplainedViolation> explain_report(const diagnosis::TraceIndex& trace,
                                                          const ReportInput& input) {
  std::vector<Violation> reported;
  if (const auto list = input.summary.find("violations"); list != input.summary.end()) {
    for (const nlohmann::json& one : *list) {
      const auto at = one.find("t_ns");
      const bool has_time = at != one.end() && at->is_number_integer();
      reported.push_back({string_member(one, "rule"), string_member(one, "text"),
                          parse_endpoint_name(string_member(one, "node")).value_or(nobody),
                          Instant(has_time ? at->get<std::int64_t>() : input.duration.ns())});
      reported.back().operations = operations_in(one);
    }
  }
  return diagnosis::explain_violations(trace, reported,
                                       string_member(input.summary, "expected_violation"));
}

// Explanations: [rule, text, note, time, last step, chain…].
// Marks: [explanation, step, text, inferred].
// Lies: [explanation, step, text, original, sent, number of lies that are left out].
void write_explanations(Members& page, StringTable& strings, const Rows& rows,
                        const diagnosis::TraceIndex& trace,
                        const std::vector<diagnosis::ExplainedViolation>& explained) {
  std::vector<Column> explanations, marks, lies, states;
  for (const diagnosis::ExplainedViolation& one : explained) {
    for (const diagnosis::MarkedStep& mark : one.marks) {
      marks.push_back({std::ssize(explanations), number_or_absent(mark.step), strings.at(mark.text),
                       mark.inferred ? 1 : 0});
    }
    for (const diagnosis::Lie& lie : one.lies) {
      lies.push_back({std::ssize(explanations), number_or_absent(lie.step), strings.at(lie.text),
                      strings.at(lie.original), strings.at(lie.sent),
                      static_cast<std::int64_t>(one.lies_left_out)});
    }
    explanations.push_back({strings.at(one.violation.rule), strings.at(one.violation.text),
                            strings.at(one.note), one.violation.at.ns(),
                            static_cast<std::int64_t>(one.last_step)});
    for (const LinkedStep* step : one.chain) explanations.back().push_back(number_or_absent(step));
    const std::uint64_t last =
        one.note.empty() ? one.marks.back().step->traced.number : one.last_step;
    states.push_back(states_up_to(last, strings, rows, trace));
  }
  page.columns("explanations", explanations);
  page.columns("marks", marks);
  page.columns("lies", lies);
  page.columns("finalStates", states);
}

// [fault, row, step of the restart, state before, state after the restart, unconfirmed writes…],
// with -1 for what the trace lacks.
void write_crashes(Members& page, StringTable& strings, const Rows& rows,
                   const diagnosis::TraceIndex& trace) {
  const auto state = [&](const LinkedStep* step) {
    return step == nullptr ? absent : strings.at(step->traced.state);
  };
  std::vector<Column> crashes;
  std::size_t line = 0;
  std::int64_t fault = 0;
  for (const diagnosis::NodeCrash& crash : trace.crashes) {
    for (; line < crash.line; ++line) {
      if (std::holds_alternative<TracedFault>(trace.lines[line])) ++fault;
    }
    crashes.push_back({fault, rows.row(crash.node), number_or_absent(crash.restarted),
                       state(crash.last), state(crash.restarted)});
    for (const std::string_view records : crash.unconfirmed)
      crashes.back().push_back(strings.at(records));
  }
  page.columns("crashes", crashes);
}

// [step of the request], followed by the step, time and text of the reply if there is one.
void write_requests(Members& page, StringTable& strings, const diagnosis::TraceIndex& trace,
                    const std::vector<bool>& selected) {
  std::vector<Column> requests;
  for (const diagnosis::Exchange& one : trace.exchanges) {
    if (is_client(one.requested->traced.node) || !selected[one.requested->line]) continue;
    Column& row = requests.emplace_back(Column{number_or_absent(one.requested)});
    if (one.answered == nullptr) continue;
    row.insert(row.end(), {number_or_absent(one.answered), one.answered->traced.at.ns(),
                           strings.at(one.reply)});
  }
  page.columns("requests", requests);
}

}  // namespace lockstep::sim
