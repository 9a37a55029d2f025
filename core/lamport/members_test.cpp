#include <doctest/doctest.h>

#include "core/lamport/handlers_for_tests.hpp"

namespace lockstep::lamport {
namespace {

constexpr Seat s1{n1, FolderId(11)}, s2{n2, FolderId(12)}, s3{n3, FolderId(13)};

// It holds so much of the stream of the rig's oldest message.
void holds(Rig& rig, Seat who, std::uint64_t roster, std::uint64_t count) {
  MemberHolding holding{{}, RosterNumber(roster), who.folder, nobody, {}, {}, false};
  holding.held[rig.machine.log().oldest()->stamp.node] = Number(count);
  rig.from(who.node, holding);
}

Rig alone_with(Config config, std::uint64_t messages) {
  Rig rig(s3, config);
  rig.adopt({RosterNumber(1), {s3}, {}, {}});
  rig.persist();
  for (std::uint64_t i = 1; i <= messages; ++i) {
    rig.post(i);
    rig.persist();
  }
  rig.persist();
  return rig;
}

TEST_CASE("without a roster a node says and writes nothing") {
  Rig rig(s3, {});
  rig.from(n1, Forward{LamportTime(9), origin(1), "text"});
  CHECK(rig.out.empty());
  CHECK(rig.written.empty());
}

TEST_CASE("a copy counts in the folder that the roster names, and not under a later roster") {
  Rig rig(s3, {});
  rig.adopt({RosterNumber(5), {s1, s2, s3}, {}, {}});
  rig.from(n2, MemberHolding{{}, RosterNumber(5), s2.folder, nobody, {}, {}, false});
  rig.post(1);
  rig.persist();
  holds(rig, {n1, FolderId(99)}, 5, 1);
  CHECK(rig.replies<Posted>().empty());
  holds(rig, s2, 6, 1);
  CHECK(rig.replies<Posted>().empty());
  holds(rig, s2, 4, 1);
  CHECK(rig.replies<Posted>().size() == 1);
}

TEST_CASE("a joint roster is left when most of the new voters hold what the old ones brought") {
  Rig rig = alone_with({}, 2);
  const Seats next{s1, s2, s3};
  rig.adopt({RosterNumber(2), next, {s3}, {}});
  holds(rig, s1, 2, 1);
  CHECK_FALSE(rig.machine.consents(rig.now, next));
  holds(rig, s2, 2, 2);
  CHECK(rig.machine.consents(rig.now, next));
}

TEST_CASE("who does not vote bullies nobody, and follows whom it hears") {
  Rig rig = alone_with({}, 0);
  rig.adopt({RosterNumber(2), {s1}, {s3}, {}});
  rig.from(n1, Election{{}, bully::Heartbeat{}});
  CHECK(rig.sent<Election>().empty());
  CHECK(rig.machine.leader() == n1);
}

TEST_CASE("another folder of a node stamps another stream, which sorts as that node's") {
  const Stamp first = alone_with({}, 1).machine.log().highest();
  Rig again({n3, FolderId(14)}, {});
  again.adopt({RosterNumber(1), {{n3, FolderId(14)}}, {}, {}});
  again.persist();
  again.post(1);
  const Stamp second = again.machine.log().highest();
  CHECK(first.node != second.node);
  CHECK(node_of(second.node) == n3);
  CHECK((Stamp{second.time, n2} < second && second < Stamp{second.time, NodeId(4)}));
}

TEST_CASE("beyond keep_bytes the oldest go, and a start without their records shows the same") {
  Config config;
  config.keep_bytes = 4 * Log::entry_bytes;
  const Rig rig = alone_with(config, 9);
  CHECK(rig.machine.log().oldest()->text == "m7");
  const std::vector<Record> rest(
      rig.written.begin() + static_cast<std::ptrdiff_t>(rig.machine.obsolete()), rig.written.end());
  CHECK(std::get<Entry>(rest.front()).text == "m7");
  const Rig again(s3, config, rest);
  CHECK(again.machine.log() == rig.machine.log());
  CHECK(again.machine.time() > rig.machine.time());
}

TEST_CASE("a repeated post is recognised for a while after its message was dropped") {
  Config config;
  config.keep_bytes = 4 * Log::entry_bytes;
  Rig rig = alone_with(config, 9);
  rig.post(1);
  CHECK(rig.replies<Posted>().at(0).stamp < rig.machine.log().horizon());
  while (rig.now <= Instant() + config.patience * 2) rig.tick();
  rig.post(1);
  rig.persist();
  CHECK(rig.replies<Posted>().at(0).stamp == rig.machine.log().last_shown());
}

TEST_CASE("a message goes when it has been here for keep_for, over a restart as well") {
  Config config;
  config.keep_for = seconds(1);
  Rig rig(s3, config, alone_with(config, 1).written);
  while (rig.sync.at < Instant() + seconds(1)) rig.tick();
  CHECK(rig.machine.log().size() == 1);
  rig.post(2);
  rig.persist();
  rig.tick();
  CHECK(rig.machine.log().oldest()->text == "m2");
}

}  // namespace
}  // namespace lockstep::lamport
