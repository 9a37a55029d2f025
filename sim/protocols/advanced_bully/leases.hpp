// The rule "leases overlap": nobody may act while the leader of another epoch still may.
//
// Judged where the election promises it: quorums that share a member, disks that keep what they
// took, clocks that do not jump and of which no two drift apart by more than the lease's margin.
#pragma once

#include <optional>
#include <set>
#include <vector>

#include "core/base/epoch.hpp"
#include "sim/check/history.hpp"
#include "sim/scenario/scenario.hpp"

namespace lockstep::sim {

class LeaseWatch {
 public:
  explicit LeaseWatch(const Scenario& scenario);

  void exempt(NodeId node) { exempt_.insert(node); }
  // After a step: it may act for so much longer, by its own clock. Adds what it finds, once a run.
  void holds(Instant now, NodeId node, Epoch epoch, Duration left, std::vector<Violation>& found);
  // After any other step, and at a crash.
  void lacks(Instant now, NodeId node);

  // Between two leases. The run's ServiceTimeline adds pauses, and a vacancy that never ends.
  [[nodiscard]] Duration longest_vacancy() const { return vacancy_; }
  // False if the mode, a clock fault or a lying disk allows leases to overlap.
  [[nodiscard]] bool judges() const { return judges_; }

 private:
  struct Holder {
    NodeId node;
    Epoch epoch;
    Instant until;
  };
  bool judges_ = true;
  bool true_clocks_ = true;  // otherwise an overlap shows at the old leader's next step only
  std::set<NodeId> exempt_;
  std::optional<Holder> latest_;
  Duration vacancy_;
};

}  // namespace lockstep::sim
