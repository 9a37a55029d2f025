// RunCheck: holds a simulated run to the claims of its scenario while it goes on, and at its end.
#pragma once

#include <set>
#include <utility>

#include "sim/check/state_check.hpp"
#include "sim/scenario/document.hpp"
#include "sim/world/faults/links.hpp"
#include "sim/world/faults/triggers.hpp"
#include "sim/world/outcome.hpp"
#include "sim/world/recovery.hpp"

namespace lockstep::sim {

class RunCheck {
 public:
  // The scenario outlives it.
  RunCheck(const Scenario& scenario, const FieldOf& field);

  [[nodiscard]] bool follows_steps() const { return !states_.empty() || !sent_.empty(); }
  void changed(Instant now, const NodeChange& change);
  void advances(Instant next);

  // Before `recovery` hears of it; and later, which of the running nodes reach one another.
  void disturbed(Instant now, const Recovery& recovery);
  void connected(const std::vector<EndpointSet>& groups);

  void ends(Instant now, const Recovery& recovery);
  // What the run was too short for makes a pass undecided.
  void doubt(Instant ended, Outcome& outcome) const;

  [[nodiscard]] std::vector<Violation> take() { return std::exchange(found_, {}); }

 private:
  void add(std::optional<Violation> violation);
  void judge_wait(Instant now, Recovery recovery);

  const RunClaims& claims_;
  std::uint32_t nodes_;
  std::vector<StateCheck> states_;
  std::vector<double> sent_;            // for each claim about messages
  std::optional<Instant> unrecovered_;  // the oldest disturbance that no progress has followed
  Duration waited_;                     // from there to the latest
  bool majority_ = true;
  std::vector<Violation> found_;
  std::optional<Instant> without_majority_;  // the fault from which the run never recovered
};

// Of a scenario's "expect", only the assertion that has this path; see Violation::assertion.
[[nodiscard]] Json only_assertion(const Json& expect, const std::string& path);
// The same for a violation that lacks the path, from the label with which its text begins.
[[nodiscard]] Json claim_told_of(const Json& expect, const std::string& rule,
                                 const std::string& text);

// Figures, answers and witnesses, as every world has them in the end. A figure that this one does
// not count is told among the reasons.
void judge_claims(const RunClaims& claims, const std::vector<HistoryOperation>& history,
                  const std::set<std::string>& witnesses, Instant now,
                  std::vector<Violation>& violations, Outcome& outcome);

}  // namespace lockstep::sim
