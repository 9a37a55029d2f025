// The rule "no progress", for faults that last: full and stalled disks, and one-way cuts.
//
// `expect.recovers_within` may not be owed while such a fault remains. But if a quorum is healthy,
// and the scenario keeps asking every node to write, some write must succeed in every period of the
// length that the protocol would need to replace the affected nodes.
#pragma once

#include <cstdint>
#include <initializer_list>
#include <optional>
#include <string>
#include <vector>

#include "sim/check/history.hpp"
#include "sim/scenario/scenario.hpp"
#include "sim/world/check_list.hpp"
#include "sim/world/premise_signs.hpp"
#include "sim/world/random_faults/harms.hpp"
#include "sim/world/random_faults/sketch.hpp"

namespace lockstep::sim {

// The time within which a write is owed if the harmed nodes are useless. Nothing: none is owed.
using WriteOwed = std::optional<Duration> (*)(const Scenario&, const Harms&);

// What a protocol's writes outlast. `benign`: bad disks and cuts. `any`: also traitors,
// damaged disks and clocks that were wrong.
enum class LastingFaults : std::uint8_t { benign, any };

class ProgressRule {
 public:
  // Judges the scenario's fault {"every": …, verb: "all"}, if there is one. `scenario` outlives
  // this.
  ProgressRule(const Scenario& scenario, std::string verb, WriteOwed owed,
               LastingFaults lasting = LastingFaults::benign);

  void succeeded(Instant now);
  // No write is owed at this moment, so the period starts again.
  void postpone(Instant now);
  // The number of nodes that the lasting faults make useless, at most.
  [[nodiscard]] std::size_t lost() const { return lost_; }
  // After every step. Adds what it finds, once a run.
  void judge(Instant now, std::vector<Violation>& found);
  // A whole period has been judged.
  [[nodiscard]] bool has_judged() const { return has_judged_; }
  // The scenario keeps asking every node to write.
  [[nodiscard]] bool is_asked() const { return is_asked_; }
  void list_checks(CheckList& checks) const;
  void add_signs(PremiseSigns& signs) const;

 private:
  std::string verb_;
  std::optional<Duration> period_;  // none: nothing is judged
  Instant from_, until_;
  Instant latest_;  // success, or from_
  bool has_judged_ = false, is_asked_ = false;
  const Scenario* scenario_;
  std::size_t lost_ = 0;
  bool was_postponed_ = false;
};

// Heals everything, leaves lasting faults, and keeps telling all nodes the verbs for long enough
// to judge the rule. Leaves the scenario as it is if no write would be owed.
void draw_lasting_fault(Sketch& sketch, std::initializer_list<const char*> verbs, WriteOwed owed,
                        LastingFaults lasting = LastingFaults::benign);

}  // namespace lockstep::sim
