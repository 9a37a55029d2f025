#include "sim/report/diagnosis/explanation.hpp"

#include <algorithm>
#include <cstddef>
#include <map>
#include <variant>

#include "sim/report/diagnosis/conflicting_operations.hpp"
#include "sim/report/diagnosis/lies.hpp"
#include "sim/report/diagnosis/named_notices.hpp"
#include "sim/report/diagnosis/related_steps.hpp"
#include "sim/scenario/claims/claims.hpp"
#include "sim/scenario/rule_table.hpp"

namespace lockstep::sim::diagnosis {
namespace {

constexpr std::size_t most_rules = 5;
constexpr std::size_t most_chain_steps = 18;

// A traced violation carries the number of the latest step, even if it was found by a check at a
// crash, at a deadline or at the end of the run.
const LinkedStep* failing_step(const TraceIndex& trace, const TracedViolation& violation,
                               std::size_t line) {
  const LinkedStep* step = trace.find(violation.step);
  if (step == nullptr || step->traced.node != violation.node || step->traced.at != violation.at)
    return nullptr;
  for (std::size_t i = step->line; i < line; ++i) {
    if (std::holds_alternative<TracedFault>(trace.lines[i])) return nullptr;
  }
  return step;
}

std::vector<ExplainedViolation> first_of_each_rule(const TraceIndex& trace,
                                                   const std::vector<Violation>& reported) {
  std::vector<ExplainedViolation> all;
  const auto is_new = [&](const std::string& rule) {
    return std::none_of(all.begin(), all.end(),
                        [&](const ExplainedViolation& one) { return one.violation.rule == rule; });
  };
  for (std::size_t line = 0; line < trace.lines.size(); ++line) {
    const auto* found = std::get_if<TracedViolation>(&trace.lines[line]);
    if (found == nullptr || !is_new(found->rule)) continue;
    all.push_back({{found->rule, found->text, found->node, found->at, found->notices},
                   found->step,
                   failing_step(trace, *found, line)});
    all.back().violation.operations = found->operations;
  }
  for (const Violation& violation : reported) {
    if (is_new(violation.rule)) all.push_back({violation});
  }
  for (ExplainedViolation& one : all) {
    if (one.last_step != 0) continue;
    for (const LinkedStep& step : trace.steps) {
      if (step.traced.at <= one.violation.at) one.last_step = step.traced.number;
    }
  }
  return all;
}

std::vector<const LinkedStep*> chain_to(const std::vector<MarkedStep>& marks,
                                        const std::vector<Lie>& lies) {
  std::map<std::size_t, const LinkedStep*> by_line;
  for (const Lie& lie : lies) by_line[lie.step->line] = lie.step;
  for (const MarkedStep& mark : marks) {
    const LinkedStep* step = mark.step;
    for (std::size_t left = most_chain_steps / std::max<std::size_t>(marks.size(), 2);
         step != nullptr && left > 0; --left) {
      by_line[step->line] = step;
      const LinkedStep* trigger = step->trigger;
      // The earlier rounds of a periodic timer add nothing.
      const bool periodic = trigger != nullptr && step->traced.event == "timer_fired" &&
                            trigger->traced.event == "timer_fired" &&
                            trigger->traced.name == step->traced.name;
      step = periodic ? nullptr : trigger;
    }
  }
  std::vector<const LinkedStep*> chain;
  for (const auto& entry : by_line) chain.push_back(entry.second);
  return chain;
}

// Sorts the marks and keeps the first one of each step.
void order_marks(std::vector<MarkedStep>& marks) {
  std::map<std::size_t, MarkedStep> by_line;
  for (const MarkedStep& mark : marks) by_line.try_emplace(mark.step->line, mark);
  marks.clear();
  for (const auto& entry : by_line) marks.push_back(entry.second);
}

void mark_steps(const TraceIndex& trace, ExplainedViolation& one) {
  if (one.violation.notices || is_of_claim(one.violation.rule))
    return mark_named_notices(trace, one);
  one.marks = conflicting_operations(trace, one.violation.operations);
  if (!one.marks.empty()) return;
  if (one.detected != nullptr) {
    one.marks = steps_around_failure(trace, one);
  } else if (!trace.complete) {
    one.note = "No step is marked, because the trace is incomplete; see --trace-steps.";
  } else {
    one.marks = steps_named_by(trace, one);
    one.note = one.last_step != 0 && trace.find(one.last_step) == nullptr
                   ? "The step that failed did not finish, so it is not in the trace."
                   : "The check does not blame a single step.";
  }
}

}  // namespace

bool ExplainedViolation::is_about_liveness() const {
  const RuleSpec* rule = find_general_rule(violation.rule);
  return rule != nullptr && rule->kind == RuleKind::liveness;
}

std::vector<ExplainedViolation> explain_violations(const TraceIndex& trace,
                                                   const std::vector<Violation>& reported,
                                                   std::string_view expected) {
  std::vector<ExplainedViolation> all = first_of_each_rule(trace, reported);
  const auto first = std::find_if(all.begin(), all.end(), [&](const ExplainedViolation& one) {
    return one.violation.rule == expected;
  });
  if (first != all.end()) std::rotate(all.begin(), first, first + 1);
  all.resize(std::min(all.size(), most_rules));
  for (ExplainedViolation& one : all) {
    mark_steps(trace, one);
    order_marks(one.marks);
    find_lies(trace, one);
    one.chain = chain_to(one.marks, one.lies);
  }
  return all;
}

}  // namespace lockstep::sim::diagnosis
