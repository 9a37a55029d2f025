#include <doctest/doctest.h>

#include "core/advanced_bully/handlers_for_tests.hpp"

namespace lockstep::advanced_bully {
namespace {

Event<Alphabet> disk_is_full(bool is_full) {
  Vitals vitals;
  vitals.disk_full = is_full;
  return Sampled{vitals};
}

// Members 1, 2 and 3 answer the latest heartbeat with these scores.
Out answer_with(Room& room, const Heartbeat& beat, const std::vector<std::int64_t>& scores) {
  Out all;
  std::uint32_t member = 0;
  for (const std::int64_t score : scores) {
    const Out out =
        room.take(from(++member, HeartbeatAnswer{beat.epoch, beat.number, beat.renewal, score}));
    all.insert(all.end(), out.begin(), out.end());
  }
  return all;
}

Out beat_with(Room& room, const std::vector<std::int64_t>& scores) {
  Out out = room.wake();
  const auto messages = sent(out, 1);
  const auto* beat = messages.empty() ? nullptr : std::get_if<Heartbeat>(&messages.back());
  return beat == nullptr ? out : answer_with(room, *beat, scores);
}

Room leading_with(const std::vector<std::int64_t>& scores, const Config& config = room_config()) {
  Room room(4, config);
  (void)room.wake();
  (void)room.sync();
  for (const std::uint32_t voter : {1u, 2u, 3u})
    (void)room.take(from(voter, VoteCast{vote_of(voter, 4, 1, room.now)}));
  (void)room.sync();
  (void)beat_with(room, scores);
  REQUIRE(room.machine.may_act(room.now));
  return room;
}

// What a follower of node 3 says of itself.
std::int64_t score_said(Room& room, std::uint64_t beat) {
  const auto messages =
      sent(room.take(from(3, Heartbeat{Epoch(1), BeatNumber(beat), Renewal(beat), {}})), 3);
  REQUIRE(messages.size() == 1);
  CHECK(std::get<HeartbeatAnswer>(messages[0]).renewal == Renewal(beat));
  return std::get<HeartbeatAnswer>(messages[0]).score;
}

Room following_three() {
  Room room(4);
  (void)room.take(from(3, ruling_of(3, 1)));
  (void)room.sync();
  return room;
}

std::vector<Message> resigns_for(std::uint32_t member) {
  return {Resigned{Epoch(1), NodeId(member)}};
}

TEST_CASE("a leader with a full disk hands over at once, even to a member that is short of CPU") {
  Room room = leading_with({unable, unwilling, unable});
  CHECK(sent(room.take(disk_is_full(true)), 1) == resigns_for(2));
  CHECK(!room.machine.may_act(room.now));
}

TEST_CASE("a leader with a full disk stays until some member is able") {
  Room room = leading_with({unable, unable, unable});
  CHECK(sent(room.take(disk_is_full(true))).empty());
  (void)beat_with(room, {unable, unable, unable});
  CHECK(room.machine.may_act(room.now));
  CHECK(sent(beat_with(room, {5, unable, unable}), 1) == resigns_for(1));
}

TEST_CASE("a leader hands over when a record has waited for an election timeout") {
  Room room = leading_with({1, 3, 2});
  (void)room.take(asked(1, NoteAction{{Epoch(1), 1}, "bed", "guard", "begun"}));
  for (int beats = 0; beats < 2; ++beats) (void)beat_with(room, {1, 3, 2});
  REQUIRE(room.machine.may_act(room.now));
  SUBCASE("the record is still waiting") {
    CHECK(sent(room.wake(), 1).back() == resigns_for(2).back());
  }
  SUBCASE("the disk was only slow") {
    (void)room.sync();
    for (int beats = 0; beats < 5; ++beats) (void)beat_with(room, {1, 3, 2});
    CHECK(room.machine.may_act(room.now));
  }
}

TEST_CASE("a leader hands over when its driver reports that writes do not end") {
  Room room = leading_with({1, 3, 2});
  Vitals vitals;
  vitals.disk_latency = seconds(14);
  CHECK(sent(room.take(Sampled{vitals})).empty());
  vitals.disk_latency = seconds(15);
  CHECK(sent(room.take(Sampled{vitals}), 1) == resigns_for(2));
}

TEST_CASE("the fittest member with a full disk neither stands nor bullies, but votes") {
  Room room(4);
  (void)room.take(disk_is_full(true));
  for (int timeouts = 0; timeouts < 3; ++timeouts) CHECK(sent(room.wake()).empty());
  CHECK(room.written.empty());
  CHECK(sent(room.take(from(1, election_of(1, 1)))).empty());
  CHECK(sent(room.sync()) == std::vector<Message>{VoteCast{vote_of(4, 1, 1, room.now)}});

  (void)room.take(disk_is_full(false));
  (void)room.sync();
  CHECK(noted<audit::ElectionStarted>(room.wake()).size() == 1);
}

TEST_CASE("a follower is unable until its disk has taken a record in time") {
  Room room = following_three();
  CHECK(score_said(room, 1) > 0);
  (void)room.take(disk_is_full(true));
  CHECK(score_said(room, 2) == unable);
  (void)room.take(disk_is_full(false));
  CHECK(score_said(room, 3) == unable);
  room.now = room.now + seconds(15);
  (void)room.sync();
  CHECK(score_said(room, 4) == unable);
  (void)room.sync();
  CHECK(score_said(room, 5) > 0);
}

TEST_CASE("actions for which the resource has no room are not sent") {
  Config config = room_config();
  config.resource.keys = 1;
  Room room = leading_with({1, 3, 2}, config);
  CHECK(sent(room.take(asked(1, Guard{"bed", "taken"}))).size() == 3);
  for (std::uint64_t id = 2; id < 100; ++id) (void)room.take(asked(id, Guard{"scan", "large"}));
  (void)room.sync();
  (void)room.take(from(1, ActAccepted{ActionId(1)}));
  const Out out = room.take(from(2, ActAccepted{ActionId(1)}));
  CHECK(replies(out).size() == 99);
  CHECK(sent(out).empty());
}

TEST_CASE("actions do not pile up at a stalled disk") {
  Room room = following_three();
  const auto act = [&](std::uint64_t number) {
    const std::size_t before = room.written.size();
    (void)room.take(from(3, Act{ActionId(number), {{Epoch(1), number}, "bed", "taken"}}));
    return room.written.size() - before;
  };
  CHECK(act(1) == 1);
  room.now = room.now + seconds(15);
  CHECK(act(2) == 0);
  (void)room.sync();
  CHECK(act(3) == 1);
}

}  // namespace
}  // namespace lockstep::advanced_bully
