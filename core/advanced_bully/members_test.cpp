#include <doctest/doctest.h>

#include "core/advanced_bully/handlers_for_tests.hpp"
#include "core/advanced_bully/records.hpp"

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
  (void)room.sync();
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
  }
  for (const std::uint32_t old : {2U, 3U}) {
    CHECK_FALSE(votes_under(room, joint));
    (void)room.take(under(joint, old, Values{taken.key + '\0', {}}));
  }
  CHECK(votes_under(room, joint));
  CHECK(Room(1, room_config(), room.written).machine.resource().piece("") == std::vector{taken});
}

// A node whose members can change, so that it takes intents.
Room with_folder(std::uint32_t node, const Roster& roster, const std::vector<Record>& disk = {}) {
  Room room(node);
  room.machine = AdvancedBully(key_of(node), FolderId(9), room_config(), 7);
  (void)room.take(Started<Record>{disk});
  (void)room.take(asked(1, roster));
  return room;
}

Roster with_new_disk(std::uint32_t node) {
  Roster joint = named_rooms();
  joint.outgoing = joint.voters;
  joint.voters[node - 1].folder = FolderId(9);
  return joint;
}

fencing::Action bed(std::uint64_t number) {
  return {{Epoch(1), number}, "bed", std::to_string(number)};
}

using Piece = std::vector<fencing::Action>;

// Node 4 has a new disk, and nodes 1 to 3 report these pieces.
Room after_reports(const std::vector<Piece>& pieces) {
  const Roster joint = with_new_disk(4);
  Room room = with_folder(4, joint);
  for (std::uint32_t old = 1; old <= 3; ++old)
    (void)room.take(under(joint, old, Values{"", pieces[old - 1]}));
  for (std::uint32_t old = 1; old <= 3; ++old)
    (void)room.take(under(joint, old, Values{bed(1).key + '\0', {}}));
  CHECK(room.machine.lacks_values());  // nothing is durable yet
  (void)room.sync();
  return room;
}

TEST_CASE("an intent is a witness for a value that only one old voter has") {
  const Room room = after_reports({{bed(4)}, {bed(3), pack(intent_of(bed(4)))}, {bed(2)}});
  CHECK(room.machine.resource().piece("") == Piece{bed(4)});
  CHECK_FALSE(room.machine.lacks_values());
}

TEST_CASE("whatever one old voter reports, a new voter that is done has the acknowledged value") {
  // Nodes 1, 2 and 4 have acknowledged value 3. Node 2 lies, and node 3 may have seen the intent.
  fencing::Action altered = bed(3);
  altered.value = "forged";
  const Piece claims{
      bed(2), bed(3), altered, bed(9), pack(intent_of(altered)), pack(intent_of(bed(9)))};
  int done = 0;
  for (unsigned chosen = 0; chosen < 1U << claims.size(); ++chosen) {
    Piece lies;
    for (unsigned n = 0; n < claims.size(); ++n) {
      if ((chosen >> n & 1U) != 0) lies.push_back(claims[n]);
    }
    for (const Piece& third : {Piece{bed(2)}, Piece{bed(2), pack(intent_of(bed(3)))}}) {
      const Room room = after_reports({{bed(3)}, lies, third});
      const Piece has = room.machine.resource().piece("");
      CHECK((has == Piece{bed(3)} ||
             (room.machine.lacks_values() && (has.empty() || has == Piece{bed(2)}))));
      done += !room.machine.lacks_values();
    }
  }
  CHECK(done > 0);
}

TEST_CASE("a disputed key holds up the change but not the election, and a new write settles it") {
  const Roster joint = with_new_disk(4);
  Room room = after_reports({{bed(4)}, {bed(3)}, {bed(2)}});
  CHECK(room.machine.disputed_key() == "bed");
  const auto others_say = [&](const Message& word) {
    for (const std::uint32_t old : {1U, 2U, 3U}) (void)room.take(under(joint, old, word));
    (void)room.sync();
  };
  (void)room.wake();
  quorum::Ballot ballot = std::get<Voted>(room.written.back()).vote.ballot;
  for (const std::uint32_t old : {1U, 2U, 3U}) {
    ballot.voter = NodeId(old);
    (void)room.take(under(joint, old, VoteCast{quorum::cast(ballot, key_of(old))}));
  }
  (void)room.sync();
  others_say(HeartbeatAnswer{Epoch(1), BeatNumber(1), Renewal(1), still_gathering});
  CHECK(room.machine.consents_without_values(room.now, joint.voters));
  CHECK_FALSE(room.machine.consents(room.now, joint.voters));

  for (std::uint64_t id = 1; id <= 7; id += 2) {  // up to token 1.5
    const fencing::Token before = room.machine.resource().seen();
    (void)room.take(asked(id, Guard{"bed", "free"}));
    CHECK(room.machine.resource().seen() == before);  // the intent comes first
    others_say(ActAccepted{ActionId(id)});
    others_say(ActAccepted{ActionId(id + 1)});
  }
  (void)room.wake();
  others_say(Values{bed(1).key + '\0', {}});
  CHECK_FALSE(room.machine.lacks_values());
  CHECK_FALSE(room.machine.consents(room.now, joint.voters));
  others_say(HeartbeatAnswer{Epoch(1), BeatNumber(2), Renewal(1), 0});
  CHECK(room.machine.consents(room.now, joint.voters));
}

TEST_CASE("a witnessed intent is copied, and survives a checkpoint and a restart") {
  const fencing::Action intent = pack(intent_of(bed(3)));
  Room room = after_reports({{intent}, {intent}, {pack(intent_of(bed(9)))}});
  room.written.clear();
  (void)room.take(asked(2, Checkpoint{}));
  CHECK(flaw_in(room.written).empty());
  Room restarted = with_folder(4, with_new_disk(4), room.written);
  Message answer = sent(restarted.take(under(with_new_disk(4), 1, ValuesWanted{})), 1).at(0);
  unseal(answer);
  CHECK(std::get<Values>(answer).piece == Piece{intent});
}

TEST_CASE("an old voter reports its values only when the joint roster is durable") {
  Room room(1);
  (void)room.take(asked(1, with_new_disk(4)));
  CHECK(sent(room.take(under(with_new_disk(4), 4, ValuesWanted{}))).empty());
  CHECK(sent(room.sync(), 4).size() == 1);
}

TEST_CASE("intents are limited in number and in size") {
  Intents intents;
  for (std::uint64_t n = 1; n <= Intents::max_count + 1; ++n) intents.add(intent_of(bed(n)));
  CHECK(intents.all().front() == intent_of(bed(2)));
  intents.add({std::string(Intents::max_key_bytes, 'k'), bed(1).token, {}});
  CHECK(intents.all().size() == 1);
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
