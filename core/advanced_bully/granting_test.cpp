#include <doctest/doctest.h>

#include "core/advanced_bully/handlers_for_tests.hpp"

using namespace lockstep;
using namespace lockstep::advanced_bully;

namespace {

bool grants(const Out& out, std::uint32_t to) {
  return std::ranges::any_of(sent(out, to), [](const Message& message) {
    const auto* answer = std::get_if<HeartbeatAnswer>(&message);
    return answer != nullptr && answer->renewal != Renewal();
  });
}
// At once, or when what it has written is durable.
bool grants_after(Room& room, const Out& out, std::uint32_t to) {
  return grants(out, to) || grants(room.sync(), to);
}
bool backs(Room& room, std::uint32_t leader, std::uint64_t epoch) {
  return grants_after(room, room.take(from(leader, ruling_of(leader, epoch))), leader);
}
// Node 2, ten seconds after it granted node 4 a round of epoch 3.
Room bound_room(const Config& config = room_config()) {
  Room room(2, config);
  REQUIRE(backs(room, 4, 3));
  room.now = t0 + seconds(10);
  return room;
}
Config beside_older() {
  Config config = room_config();
  config.older_lease = seconds(30);
  return config;
}

}  // namespace

TEST_CASE("a successor is followed at once, and gets its lease when the old one is out") {
  Room room = bound_room();
  CHECK(!backs(room, 3, 4));
  CHECK(room.machine.leader() == NodeId(3));
  CHECK(grants_after(room, room.wake(), 3));
  CHECK(room.now == t0 + seconds(15));
}

TEST_CASE("a lease is given back by its holder, for its epoch") {
  Room room = bound_room();
  CHECK(!backs(room, 3, 4));
  CHECK(!grants_after(room, room.take(from(3, Resigned{Epoch(3), nobody})), 3));
  CHECK(!grants_after(room, room.take(from(4, Resigned{Epoch(2), nobody})), 3));
  CHECK(grants_after(room, room.take(from(4, Resigned{Epoch(3), nobody})), 3));
}

TEST_CASE("a leader that was restarted gives its lease back when it hears of its successor") {
  Room room(4, room_config(), {Ruled{Epoch(3), NodeId(4)}});
  CHECK(sent(room.take(from(3, ruling_of(3, 4))), 2) ==
        std::vector<Message>{Resigned{Epoch(3), nobody}});
}

TEST_CASE("after a restart the holder is renewed at once, and anybody else waits") {
  Room before = bound_room();
  Room same(2, room_config(), before.written), other = same;
  CHECK(backs(same, 4, 3));
  CHECK(!backs(other, 3, 4));

  CHECK(!backs(before, 3, 4));
  SUBCASE("from all records") {}
  SUBCASE("from a checkpoint") {
    before.written.clear();
    (void)before.take(asked(1, Checkpoint{}));
  }
  Room waiting(2, room_config(), before.written);
  waiting.now = t0 + seconds(1);
  CHECK(!backs(waiting, 3, 4));
  CHECK(grants_after(waiting, waiting.wake(), 3));
  CHECK(waiting.now == t0 + seconds(15));
}

TEST_CASE("the lease of an earlier version is waited for until all are upgraded") {
  Room room = bound_room(beside_older());
  room.now = t0 + seconds(16);
  CHECK(!backs(room, 3, 4));
  CHECK(room.due == t0 + seconds(30));
  CHECK(grants_after(room, room.take(asked(1, Upgraded{})), 3));
}

TEST_CASE("hospital figures outlast a restart once all are upgraded, and a checkpoint") {
  const bully::Hospital figures{.visits = 3, .critical = 1};
  Room room(2, beside_older());
  const auto kept = [&] { return Room(2, beside_older(), room.written).machine.hospital(); };
  (void)room.take(asked(1, SetHospital{figures}));
  CHECK(room.written.empty());
  (void)room.take(asked(2, Upgraded{}));
  CHECK(kept() == figures);
  room.written.clear();
  (void)room.take(asked(3, Checkpoint{}));
  CHECK(kept() == figures);
  (void)room.take(asked(4, SetHospital{}));
  CHECK(kept() == bully::Hospital{});
}

TEST_CASE("a lease that nobody chose fits a slow heartbeat") {
  Config config;
  config.heartbeat = seconds(10);
  choose_lease(config, std::nullopt, std::nullopt);
  CHECK(config.lease == fencing::LeaseConfig{seconds(30), seconds(10)});
}
