// Enters the judge's verdicts on a history into the outcome of a run.
#pragma once

#include <span>
#include <vector>

#include "sim/check/judging/model_verdict.hpp"
#include "sim/world/outcome.hpp"

namespace lockstep::sim {

// Adds the violations, makes the outcome undecided if a check gave up, and lists the checks.
void report_models(std::span<const judging::ModelVerdict> verdicts, Instant now,
                   std::vector<Violation>& violations, Outcome& outcome);
// A rule counts as judged only if all its models were.
void list_models(std::span<const judging::ModelVerdict> verdicts, CheckList& checks);
void skip_check(const std::string& rule, const judging::EvidenceGap& gap, CheckList& checks);

}  // namespace lockstep::sim
