// How much the checks of a run or a campaign had to judge. A pass without evidence is undecided.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "sim/scenario/document.hpp"
#include "sim/world/outcome.hpp"

namespace lockstep::sim {

// Why agreement is not judged in a run without decisions, and what to do.
inline constexpr const char* no_decision_reason = "no honest node decided anything";
inline constexpr const char* no_decision_remedy =
    "let the nodes reach a decision, and check that they emit the notice of each ready-made check, "
    "or the one that 'decision' in the Byzantine declaration names";

struct CheckEvidence {
  std::uint64_t steps = 0;                       // of nodes; the invariants run after each
  std::optional<std::uint64_t> operations = {};  // that succeeded; none without clients
  std::optional<std::uint64_t> decisions = {};   // of honest nodes; none unless they are checked

  CheckEvidence& operator+=(const CheckEvidence& more);
  // "120 node steps, 4 operations".
  [[nodiscard]] std::string text() const;
  [[nodiscard]] Json json() const;
  [[nodiscard]] static CheckEvidence from_json(const Json& json);
  // Names a check that had nothing to judge, with advice; empty if there is none.
  [[nodiscard]] std::string gap() const;
  // Ignores the operations and decisions that the scenario can do without. A scenario with
  // assertions of its own may be meant to show that nothing happens.
  [[nodiscard]] std::string gap(const Scenario& scenario) const;
};

[[nodiscard]] CheckEvidence evidence_of(const Outcome& outcome);

// Makes a pass undecided if the evidence has a gap. If the scenario's faults can explain a lack of
// operations or decisions, its list of checks only warns: a sweep or campaign judges the total.
void judge_evidence(const Scenario& scenario, Outcome& outcome);
// The same for a check that reports its own gap after the run.
void judge_missing_decisions(const Scenario& scenario, const std::string& gap, Outcome& outcome);

// Lists linearizability as judged if a read and a write succeeded. Returns false otherwise.
bool list_linearizability(bool any_succeeded, bool has_read, bool has_write, CheckList& checks);

// Whether a measured window with these numbers of operations deserves a warning.
[[nodiscard]] constexpr bool is_incomplete_window(auto ok, auto not_ok) {
  return ok == 0 || not_ok * 100 > ok + not_ok;
}

// Whether the scenario has faults that may prevent all progress, or assertions of its own.
[[nodiscard]] bool excuses_lack_of_progress(const Scenario& scenario);

}  // namespace lockstep::sim
