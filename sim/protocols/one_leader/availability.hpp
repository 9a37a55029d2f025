// The rules "service unavailable" and "change stuck". They go by the committed membership, so they
// apply after any changes of members and lost disks that leave a service its quorum.
#pragma once

#include <map>
#include <optional>
#include <vector>

#include "core/base/roster.hpp"
#include "sim/check/history.hpp"
#include "sim/protocols/one_leader/format.hpp"
#include "sim/world/check_list.hpp"

namespace lockstep::sim::one_leader {

// The longest time for which a service that has its quorum may fail all writes.
[[nodiscard]] Duration longest_outage(const Plan& plan, std::uint32_t nodes);

class AvailabilityRules {
 public:
  AvailabilityRules(const Plan& plan, std::uint32_t nodes)
      : plan_(plan), deadline_(longest_outage(plan, nodes)) {}

  void posted(Instant now, NodeId node) { posted_[node] = now; }
  void acted(Instant now) { acted_ = now; }
  // After a fault or a new roster.
  void disturbed();
  // In the fault-free period, for each set of connected members with good disks. `next` has the
  // voters for which the store's leader is asking consent, if it is.
  void judge(Instant now, const Roster& roster, const Seats& healthy, const Seats& next,
             std::vector<Violation>& found);
  void list_checks(CheckList& checks) const;
  [[nodiscard]] bool has_load() const { return plan_.joint.write_every != Duration(0); }
  [[nodiscard]] bool awaits_change() const { return change_since_.has_value(); }

 private:
  [[nodiscard]] bool can_elect(const Roster& roster, const Seats& healthy) const;
  [[nodiscard]] bool can_change(const Roster& roster, const Seats& healthy,
                                const Seats& next) const;

  Plan plan_;
  Duration deadline_;
  std::optional<Instant> quiet_since_, change_since_;
  std::map<NodeId, Instant> posted_;
  Instant acted_;
  bool has_judged_ = false;
};

}  // namespace lockstep::sim::one_leader
