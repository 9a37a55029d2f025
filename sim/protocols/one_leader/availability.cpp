#include "sim/protocols/one_leader/availability.hpp"

#include <algorithm>
#include <string>

#include "core/advanced_bully/lists.hpp"
#include "core/text/to_text.hpp"
#include "sim/protocols/lamport/format.hpp"

namespace lockstep::sim::one_leader {
namespace {

bool has_majorities(const Roster& roster, const Seats& healthy) {
  const auto has_majority = [&](const Seats& voters) {
    const auto is_healthy = [&](const Seat& seat) { return is_among(healthy, seat); };
    return 2 * std::ranges::count_if(voters, is_healthy) > std::ssize(voters);
  };
  return has_majority(roster.voters) && (!roster.is_joint() || has_majority(roster.outgoing));
}

}  // namespace

Duration longest_outage(const Plan& plan, std::uint32_t nodes) {
  const advanced_bully::Config& election = plan.election;
  return election.election_timeout + election.cool_down + election.lease.length +
         lamport_patience(plan.messages) + plan.joint.write_every * nodes;
}

void AvailabilityRules::disturbed() {
  quiet_since_.reset();
  change_since_.reset();
  has_judged_ = false;
}

bool AvailabilityRules::can_elect(const Roster& roster, const Seats& healthy) const {
  std::vector<NodeId> voters;
  for (const Seat& seat : healthy) {
    if (is_among(roster.voters, seat) || is_among(roster.outgoing, seat))
      voters.push_back(seat.node);
  }
  return advanced_bully::Lists(plan_.election, roster).is_quorum(voters, {});
}

// In multicast mode, the message log refuses to begin some changes.
bool AvailabilityRules::can_change(const Roster& roster, const Seats& healthy,
                                   const Seats& next) const {
  if (next.empty() || !can_elect(roster, healthy)) return false;
  if (plan_.messages.mode == lamport::Mode::multicast)
    return roster.is_joint() && std::ranges::includes(healthy, next);
  const Roster joint{roster.number, next, roster.voters, {}};
  const auto is_ready = [&](const Seat& seat) {
    return is_among(roster.voters, seat) || is_among(healthy, seat);
  };
  return has_majorities(joint, healthy) && can_elect(joint, healthy) &&
         std::ranges::all_of(next, is_ready);
}

void AvailabilityRules::judge(Instant now, const Roster& roster, const Seats& healthy,
                              const Seats& next, std::vector<Violation>& found) {
  if (!has_load() || !has_majorities(roster, healthy)) return;
  const Instant quiet = quiet_since_.emplace(quiet_since_.value_or(now));
  has_judged_ = now > quiet + deadline_;
  const auto require = [&](const char* rule, const char* what, Instant latest, NodeId node) {
    if (now <= std::max(latest, quiet) + deadline_) return;
    found.push_back({rule,
                     what + (" for " + to_text(deadline_)) + ", although a quorum is healthy in " +
                         to_text(roster),
                     node, now});
    quiet_since_.reset();
  };
  if (plan_.messages.mode == lamport::Mode::replicated ||
      std::ranges::includes(healthy, roster.voters)) {
    for (const Seat& seat : healthy) {
      if (!is_among(roster.voters, seat)) continue;
      require("service unavailable", "no post at this member has succeeded", posted_[seat.node],
              seat.node);
    }
  }
  if (now > acted_ + deadline_ && can_elect(roster, healthy))
    require("service unavailable", "no guarded write has succeeded", acted_, nobody);
  if (!can_change(roster, healthy, next)) return change_since_.reset();
  require("change stuck", "a membership change has waited for consent",
          change_since_.emplace(change_since_.value_or(now)), nobody);
}

void AvailabilityRules::list_checks(CheckList& checks) const {
  if (!has_load() || has_judged_) return;
  for (const char* rule : {"service unavailable", "change stuck"}) {
    checks.skipped(rule, "no majority was fault-free for " + to_text(deadline_) + " in the end",
                   "set expect.recovers_within, and make the run longer");
  }
}

}  // namespace lockstep::sim::one_leader
