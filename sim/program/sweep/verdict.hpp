// The verdict of a sweep and what it judged. Neither depends on where or when the shards ran.
#pragma once

#include <optional>
#include <set>
#include <string>

#include "sim/program/common/exit_codes.hpp"
#include "sim/program/results/sweep/judged.hpp"
#include "sim/program/sweep/work.hpp"
#include "sim/world/evidence.hpp"
#include "sim/world/rule_descriptions.hpp"

namespace lockstep::sim {

// Appends the run's evidence to its metrics, which become the columns of its row.
void add_evidence_columns(const SweepWork& work, Outcome& outcome);

struct SweepVerdict {
  RunVerdict verdict = RunVerdict::violated;
  std::string reason = {};                   // if undecided
  std::optional<CheckEvidence> judged = {};  // none for a table of an older version
  int exit_code = exit_violated;
  std::set<std::string> ignored = {};  // rules, at any point
  std::uint64_t runs = 0;
  SweepChecks checks = {};
  RuleSources formats = {};          // of the points
  bool is_strict_objection = false;  // the reason is a requirement of strict mode

  void print(bool quiet) const;
  [[nodiscard]] Json json() const;
};

// Throws OutputError if `runs` is not a table of this sweep.
[[nodiscard]] SweepVerdict sweep_verdict(const SweepWork& work, const std::string& runs,
                                         const JudgedSweep& assertions,
                                         const SweepChecks& checks = {});

}  // namespace lockstep::sim
