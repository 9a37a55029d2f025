// Finds the steps that explain a violation. An author's check may name notices. Lockstep's own
// checks report only a sentence, so some steps are inferred from it and are flagged as such. Only
// the trace is needed, so this also works for stored runs. No verdict depends on it.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "sim/check/history.hpp"
#include "sim/report/diagnosis/trace_index.hpp"

namespace lockstep::sim::diagnosis {

struct MarkedStep {
  const LinkedStep* step = nullptr;
  std::string text;  // states only what the trace shows
  // Whether the step's part in the violation is a guess, and not reported by the check.
  bool inferred = true;
};

// A message that a faulty node altered, composed or omitted, for one or more receivers.
struct Lie {
  const LinkedStep* step = nullptr;
  std::string_view original;  // empty if the message was composed
  std::string_view sent;      // empty if the message was omitted
  std::string text;           // "altered a message to n1 n3"
};

struct ExplainedViolation {
  Violation violation;
  std::uint64_t last_step = 0;                // the number of the last step before the check
  const LinkedStep* detected = nullptr;       // the step that failed the check, if a step did
  std::vector<MarkedStep> marks = {};         // in the order of the run
  std::vector<const LinkedStep*> chain = {};  // marks, their latest triggers and lies, in order
  std::string note = {};                      // what is not known; empty if a step is blamed
  std::vector<Lie> lies = {};                 // the nearest to the violation first (lies.hpp)
  std::size_t lies_left_out = 0;

  // Whether the violation is that something has not happened, as far as its rule's name tells.
  [[nodiscard]] bool is_about_liveness() const;
};

// Explains the first violation of each of up to five rules, beginning with the rule `expected`.
// `reported` adds the violations that are found after the run, which the trace lacks.
[[nodiscard]] std::vector<ExplainedViolation> explain_violations(
    const TraceIndex& trace, const std::vector<Violation>& reported, std::string_view expected);

}  // namespace lockstep::sim::diagnosis
