#include <doctest/doctest.h>

#include "core/advanced_bully/handlers_for_tests.hpp"

namespace lockstep::advanced_bully {
namespace {

// Their folders are 0, as that of a Room.
Roster named_rooms(std::uint64_t number = 1) {
  Roster roster = roster_of(rooms);
  roster.number = RosterNumber(number);
  return roster;
}

Event<Alphabet> under(const Roster& roster, std::uint32_t sender, Message word) {
  seal(word, {roster.number, Lists(room_config(), roster).name()});
  return from(sender, std::move(word));
}

bool votes_under(Room& room, const Roster& roster) {
  (void)room.take(under(roster, 3, election_of(3, 7)));
  return room.machine.newest() == Epoch(7);
}

TEST_CASE("of two lists each needs its quorum, and another folder speaks for the new one alone") {
  Roster joint = named_rooms();
  joint.outgoing = joint.voters;
  joint.voters[3].folder = FolderId(9);
  const Lists lists(room_config(), joint);
  CHECK(lists.is_quorum(std::vector{NodeId(1), NodeId(2), NodeId(3)}, {}));
  CHECK_FALSE(lists.is_quorum(std::vector{NodeId(1), NodeId(2), NodeId(4)}, {}));
}

TEST_CASE("lists are named by their voters' folders, and not by their learners") {
  Roster other = named_rooms(2);
  other.learners = {NodeId(5)};
  const quorum::ClusterId name = Lists(room_config(), named_rooms()).name();
  CHECK(Lists(room_config(), other).name() == name);
  other.voters[0].folder = FolderId(9);
  CHECK(Lists(room_config(), other).name() != name);
  CHECK(Lists(room_config(), roster_of(rooms)).name() == room_config().cluster);
  CHECK(Lists(room_config(), roster_of(3)).table().f == 0);
}

TEST_CASE("a node votes by its own lists, with the folder that they name") {
  Roster others = named_rooms(2);
  others.voters[0].folder = FolderId(9);
  Room room(1);
  (void)room.take(asked(1, named_rooms()));
  CHECK_FALSE(votes_under(room, others));
  Room emptied = room;
  (void)emptied.take(asked(2, others));
  CHECK_FALSE(votes_under(emptied, others));
  CHECK(votes_under(room, named_rooms()));
}

TEST_CASE("a large piece of values is repeated ever more seldom, and the next is sent at once") {
  const fencing::Action scan{{Epoch(1), 2}, "scan", std::string(std::size_t{50} * 1024, 'x')};
  Room room(1, room_config(), {Retained{scan}});
  Roster joint = named_rooms();
  joint.outgoing = joint.voters;
  joint.voters[3].folder = FolderId(9);
  (void)room.take(asked(1, joint));
  std::vector<int> answered;
  for (int tenths = 0; tenths < 100; ++tenths, room.now = room.now + milliseconds(100)) {
    if (!sent(room.take(under(joint, 4, ValuesWanted{})), 4).empty()) answered.push_back(tenths);
  }
  CHECK(answered == std::vector{0, 4, 12, 28, 60, 92});
  CHECK(sent(room.take(under(joint, 4, ValuesWanted{"t"})), 4).size() == 1);
}

TEST_CASE("nobody votes by other lists while a lease holds that it has renewed") {
  Room room(1);
  (void)room.take(from(4, ruling_of(4, 1)));
  (void)room.sync();
  (void)room.take(asked(1, named_rooms()));
  CHECK(room.machine.leader() == nobody);
  room.now = t0 + room_config().lease.length - Duration(1);
  CHECK_FALSE(votes_under(room, named_rooms()));
  SUBCASE("it runs out") { room.now = room.now + Duration(1); }
  SUBCASE("its holder has moved") { (void)room.take(under(named_rooms(), 4, Moved{})); }
  CHECK(votes_under(room, named_rooms()));
}

TEST_CASE("who has just started may have renewed anybody's lease") {
  Room before(1);
  (void)before.take(from(4, ruling_of(4, 1)));
  Roster moved = named_rooms();
  moved.voters[0].folder = FolderId(9);
  Room room(1);
  room.machine = AdvancedBully(key_of(1), FolderId(9), room_config(), 7);
  (void)room.take(Started<Record>{before.written});
  (void)room.take(asked(1, moved));
  room.now = room.now + room_config().lease.length - Duration(1);
  CHECK_FALSE(votes_under(room, moved));
  room.now = room.now + Duration(1);
  CHECK(votes_under(room, moved));
}

TEST_CASE("a new voter waits for the values of a quorum of the old, and believes no single one") {
  Roster joint = named_rooms();
  joint.outgoing = joint.voters;
  joint.outgoing[0].folder = FolderId(9);
  Room room(1);
  (void)room.take(asked(1, joint));
  const fencing::Action taken{{Epoch(1), 2}, "bed", "taken"},
      made_up{{Epoch(99), 1}, "bed", "free"};
  for (const std::uint32_t old : {2U, 3U, 4U}) {
    CHECK_FALSE(votes_under(room, joint));
    (void)room.take(under(joint, old, Values{"", {old == 4 ? made_up : taken}}));
    (void)room.take(under(joint, old, Values{taken.key + '\0', {}}));
  }
  CHECK(votes_under(room, joint));
  CHECK(Room(1, room_config(), room.written).machine.resource().piece("") == std::vector{taken});
}

TEST_CASE(
    "a checkpoint releases what is before it when its values are durable, a piece at a time") {
  std::vector<Record> disk;
  for (std::uint64_t n = 1; n <= 7; ++n)
    disk.emplace_back(
        fencing::Action{{Epoch(1), n}, std::to_string(9 - n), std::string(60'000, 'v')});
  Room room(1, room_config(), disk);
  (void)room.take(asked(1, Checkpoint{}));
  for (int syncs = 0; syncs < 3; ++syncs) {
    CHECK(room.machine.released() == RecordSeq());
    (void)room.sync();
  }
  CHECK(room.machine.released() == RecordSeq(1));
  CHECK(Room(1, room_config(), room.written).machine.resource() == room.machine.resource());
}

}  // namespace
}  // namespace lockstep::advanced_bully
