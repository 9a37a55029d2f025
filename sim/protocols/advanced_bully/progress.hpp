// The rule "no progress", for faults that last: full and stalled disks, and one-way cuts.
//
// `expect.recovers_within` is not owed while such a fault remains. But if a quorum is healthy, and
// the scenario keeps asking every node to write, some write must succeed in every period of the
// length that the protocol would need to replace the affected nodes.
#pragma once

#include <initializer_list>
#include <optional>
#include <string>
#include <vector>

#include "sim/check/history.hpp"
#include "sim/scenario/scenario.hpp"
#include "sim/world/check_list.hpp"
#include "sim/world/random_faults/harms.hpp"
#include "sim/world/random_faults/sketch.hpp"

namespace lockstep::sim {

// The time within which a write is owed if the harmed nodes are useless. Nothing: none is owed.
using WriteOwed = std::optional<Duration> (*)(const Scenario&, const Harms&);

class ProgressRule {
 public:
  // Judges the scenario's fault {"every": …, verb: "all"}, if there is one. `scenario` outlives
  // this.
  ProgressRule(const Scenario& scenario, std::string verb, WriteOwed owed);

  void succeeded(Instant now);
  // After every step. Adds what it finds, once a run.
  void judge(Instant now, std::vector<Violation>& found);
  // A whole period has been judged.
  [[nodiscard]] bool has_judged() const { return has_judged_; }
  // The scenario keeps asking every node to write.
  [[nodiscard]] bool is_asked() const { return is_asked_; }
  void list_checks(CheckList& checks) const;

 private:
  std::string verb_;
  std::optional<Duration> period_;  // none: nothing is judged
  Instant from_, until_;
  Instant latest_;  // success, or from_
  bool has_judged_ = false, is_asked_ = false;
  const Scenario* scenario_;
};

// Heals everything, leaves one lasting fault, and keeps telling all nodes the verbs for long enough
// to judge the rule. Leaves the scenario as it is if no write would be owed.
void draw_lasting_fault(Sketch& sketch, std::initializer_list<const char*> verbs, WriteOwed owed);

}  // namespace lockstep::sim
