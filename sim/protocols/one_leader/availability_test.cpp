#include "sim/protocols/one_leader/availability.hpp"

#include <doctest/doctest.h>

#include <string>

namespace lockstep::sim::one_leader {
namespace {

TEST_CASE("services must work and changes must end exactly if the current voters have a quorum") {
  Plan plan;
  plan.joint.write_every = milliseconds(100);
  plan.election.mode = quorum::Mode::majority;
  const auto seat = [](std::uint32_t node, std::uint64_t disk = 1) {
    return Seat{NodeId(node), FolderId(disk)};
  };
  const Roster roster{RosterNumber(1), {seat(1), seat(2), seat(3)}, {}, {}};
  const auto violated = [&](const Seats& healthy, bool posts, bool acts, const Seats& next = {}) {
    AvailabilityRules rules(plan, 3);
    std::vector<Violation> found;
    const Instant late = Instant() + longest_outage(plan, 3) + milliseconds(1);
    rules.judge(Instant(), roster, healthy, next, found);
    rules.posted(late, NodeId(1));
    if (posts) rules.posted(late, NodeId(2));
    if (acts) rules.acted(late);
    rules.judge(late, roster, healthy, next, found);
    return found.empty() ? std::string() : std::string(found.front().rule);
  };
  const Seats two{seat(1), seat(2)};
  CHECK(violated(two, true, true).empty());
  CHECK(violated(two, false, true) == "service unavailable");
  CHECK(violated(two, true, false) == "service unavailable");
  CHECK(violated({seat(1), seat(2, 9)}, false, false).empty());  // a new disk has no vote
  CHECK(violated(two, true, true, two) == "change stuck");
  CHECK(violated(two, true, true, {seat(1), seat(2), seat(4)}).empty());  // the newcomer is down
}

}  // namespace
}  // namespace lockstep::sim::one_leader
