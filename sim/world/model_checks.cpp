#include "sim/world/model_checks.hpp"

#include <set>

#include "sim/scenario/promised_models.hpp"

namespace lockstep::sim {

void report_models(std::span<const judging::ModelVerdict> verdicts, Instant now,
                   std::vector<Violation>& violations, Outcome& outcome) {
  std::set<std::string> violated;
  for (const judging::ModelVerdict& verdict : verdicts) {
    const std::string rule = rule_of_model(verdict.model);
    if (verdict.is_violated() && violated.insert(rule).second)
      violations.push_back({.rule = rule,
                            .text = verdict.result.text,
                            .node = nobody,
                            .at = now,
                            .operations = verdict.operations});
    if (!verdict.is_undecided()) continue;
    outcome.verdict = RunVerdict::undecided;
    outcome.reasons.push_back(rule + ": " + verdict.result.text);
  }
  list_models(verdicts, outcome.checks);
}

void list_models(std::span<const judging::ModelVerdict> verdicts, CheckList& checks) {
  for (const judging::ModelVerdict& verdict : verdicts) checks.judged(rule_of_model(verdict.model));
  for (const judging::ModelVerdict& verdict : verdicts) {
    const std::string rule = rule_of_model(verdict.model);
    if (verdict.gap) skip_check(rule, *verdict.gap, checks);
    if (!verdict.is_undecided()) continue;
    const judging::Result& result = verdict.result;
    checks.skipped(rule, result.reason_without_remedy(),
                   result.remedy.empty() ? "use fewer operations" : result.remedy,
                   CheckList::Gap::undecided);
  }
}

static CheckList::Gap listed_gap(const judging::EvidenceGap& gap) {
  using Kind = judging::EvidenceGap::Kind;
  using Gap = CheckList::Gap;
  switch (gap.kind) {
    case Kind::no_success: return Gap::no_success;
    case Kind::no_read: return gap.first_attempt ? Gap::unanswered_reads : Gap::no_read;
    case Kind::no_write: return gap.first_attempt ? Gap::unanswered_writes : Gap::no_write;
    case Kind::no_session:
    case Kind::no_obligation: break;
  }
  return Gap::other;
}

void skip_check(const std::string& rule, const judging::EvidenceGap& gap, CheckList& checks) {
  checks.skipped(rule, gap.reason(), gap.remedy(), listed_gap(gap));
}

}  // namespace lockstep::sim
