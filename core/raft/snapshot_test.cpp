// Snapshots of one server, stepped by hand.
#include "core/raft/snapshot.hpp"

#include <doctest/doctest.h>

#include "core/raft/recovery.hpp"
#include "core/raft/server_for_tests.hpp"

using namespace lockstep;
using namespace lockstep::raft;

namespace {

Configuration two() { return {.voters = {{n1, f1}, {n2, f2}}}; }
Config eager() {
  Config config = plain();
  config.snapshot_bytes = 40;
  config.max_bytes_in_flight = config.max_uncommitted_bytes = 200;
  config.check_quorum = false;
  return config;
}

// Node 1, and the disk that it believes to have.
struct Keeper {
  explicit Keeper(std::vector<Record> found = {founding_record(two())})
      : disk(std::move(found)), raft({n1, f1}, eager(), 7) {
    step(Started<Record>{disk});
  }
  Out step(const Event<Alphabet>& event) {
    Out out;
    raft.step(now, event, out);
    keep(out);
    return out;
  }
  void keep(const Out& out) {
    for (const auto& effect : out) {
      const auto* timer = std::get_if<SetTimer<Timer>>(&effect);
      if (timer != nullptr && timer->timer == Timer::heartbeat) heartbeat = timer->epoch;
      const auto* persist = std::get_if<Persist<Record>>(&effect);
      if (persist == nullptr) continue;
      disk.insert(disk.end(), persist->records.begin(), persist->records.end());
      written = RecordSeq(written.value() + persist->records.size());
    }
  }
  Out receive(Message message) { return step(Received<Message>{n2, std::move(message)}); }
  Out down() { return step(Persisted{written}); }
  void lead(std::uint64_t commands) {
    step(Requested<Request>{RequestId(1), Campaign{}});
    down();
    receive(MemberAnswer{f2, VoteGranted{raft.term()}});
    for (std::uint64_t i = 0; i < commands; ++i)
      step(Requested<Request>{RequestId(2), Propose{"0123456789"}});
    down();
    receive(MemberAnswer{f2, accepted(2, raft.log().last_index().value())});
  }
  Out write_all() {
    Out out;
    raft.begin_snapshot(now, out);
    keep(out);
    for (const char* part : {"one", "two", ""}) {
      CHECK_FALSE(raft.wants_part());
      down();
      REQUIRE(raft.wants_part());
      Out more;
      raft.add_part(now, part, *part == '\0', more);
      keep(more);
      out.insert(out.end(), more.begin(), more.end());
    }
    return out;
  }

  // Leads, and has sent the beginning of a snapshot to a member with an empty folder.
  void begin_for_receiver() {
    lead(3);
    write_all();
    down();
    receive(MemberAnswer{f3, rejected(2, 5, 0, 0)});
    REQUIRE(raft.wants_snapshot(now));
    Out out;
    raft.begin_snapshot(now, out);
    keep(out);
    cut = written;
    down();
  }
  Out add(std::size_t bytes, bool last = false) {
    Out out;
    raft.add_part(now, std::string(bytes, 's'), last, out);
    keep(out);
    down();
    return out;
  }
  Out taken(std::uint32_t pieces, bool gap = false) {
    return receive(MemberAnswer{f3, SnapshotTaken{Term(2), cut, pieces, gap, {}}});
  }
  Out beat(Duration later) {
    now = now + later;
    return step(TimerFired<Timer>{Timer::heartbeat, heartbeat});
  }

  std::vector<Record> disk;
  Raft raft;
  Instant now = Instant() + seconds(1);
  RecordSeq written, cut;
  TimerEpoch heartbeat;
};

// "1 2 ": these pieces are sent; "3? ": it asks whether the first three came.
std::string places_in(const Out& out) {
  std::string text;
  for (const auto& effect : out) {
    const auto* sent = std::get_if<Send<Message>>(&effect);
    const auto* install = sent ? std::get_if<InstallSnapshot>(&sent->message) : nullptr;
    if (install != nullptr) text += std::to_string(install->place) + (install->piece ? " " : "? ");
  }
  return text;
}

std::string text_of(const std::vector<Bytes>& parts) {
  std::string text;
  for (const Bytes& part : parts) text += part.view();
  return text;
}

// The pieces that a leader of `term` would send of a snapshot after `index`.
std::vector<Message> install(std::uint64_t term, std::uint64_t index, std::uint64_t last_term) {
  const auto piece = [&](std::uint32_t place, SnapshotPiece is) {
    return InstallSnapshot{Term(term), RecordSeq(1), LogIndex(index), Term(last_term),
                           place,      {},           std::move(is)};
  };
  const SnapshotPart first{"state", false, 0};
  SnapshotPart last{"", true, 0};
  last.print = print_with(print_with(0, first), last);
  const SnapshotBegin begin{LogIndex(index), Term(last_term), LogIndex(1), two(), true};
  return {piece(0, begin), piece(1, first), piece(2, last)};
}

}  // namespace

TEST_CASE("a snapshot takes the place of the entries and the records before it") {
  Keeper server;
  CHECK_FALSE(server.raft.wants_snapshot(server.now));
  server.lead(3);
  REQUIRE(server.raft.commit() == LogIndex(5));
  REQUIRE(server.raft.wants_snapshot(server.now));
  server.step(Requested<Request>{RequestId(2), Propose{"behind it"}});  // not committed
  server.write_all();
  CHECK_FALSE(server.raft.writes_snapshot());
  CHECK(server.raft.released() == RecordSeq());
  CHECK(server.raft.log().base() == LogIndex());
  server.down();
  CHECK(server.raft.snapshot_index() == LogIndex(5));
  CHECK(server.raft.log().base() == LogIndex(5));
  CHECK(server.raft.log().last_index() == LogIndex(6));
  CHECK_FALSE(server.raft.wants_snapshot(server.now));

  // All that was released may be gone at the next start.
  const auto first = server.raft.released().value();
  REQUIRE(first > 1);
  std::vector<Record> kept(server.disk.begin() + static_cast<std::ptrdiff_t>(first),
                           server.disk.end());  // the first record was there before
  REQUIRE(flaw_in(kept).empty());
  for (const auto& records : {server.disk, kept}) {
    Keeper again(records);
    CHECK(again.raft.term() == server.raft.term());
    CHECK(again.raft.vote() == n1);
    CHECK(again.raft.commit() == LogIndex(5));
    CHECK(again.raft.log() == Keeper(kept).raft.log());
    CHECK(again.raft.log().last_index() == LogIndex(6));
    CHECK(again.raft.configuration() == two());
    CHECK(text_of(again.raft.take_arrived().parts) == "onetwo");
  }
  // One fewer, and there is no beginning.
  kept.erase(kept.begin());
  CHECK_FALSE(flaw_in(kept).empty());
}

TEST_CASE("a snapshot that is not whole counts for nothing") {
  Keeper server;
  server.lead(3);
  server.write_all();
  auto cut = server.disk;
  cut.pop_back();
  CHECK(recover(cut).snapshot.index == LogIndex());
  CHECK(recover(cut).log.last_index() == LogIndex(5));
  CHECK(recover(server.disk).snapshot.index == LogIndex(5));
  auto without = server.disk;
  without.erase(without.end() - 2);  // a part is missing
  CHECK(recover(without).snapshot.index == LogIndex());
}

TEST_CASE("a member that lacks what is gone gets a snapshot, a window of pieces at a time") {
  Keeper server;
  server.begin_for_receiver();
  CHECK(places_in(server.add(80)).empty());  // not before it has the beginning
  CHECK(places_in(server.taken(1)) == "1 ");
  CHECK(places_in(server.add(80)) == "2 ");
  CHECK(places_in(server.add(80)) == "3 ");
  CHECK_FALSE(server.raft.wants_part());
  CHECK(places_in(server.beat(milliseconds(50))) == "4? ");
  CHECK(places_in(server.taken(2, true)) == "2 3 ");
  CHECK(places_in(server.taken(2, true)).empty());  // the same loss
  CHECK(places_in(server.add(0, true)) == "4 ");
  CHECK(server.raft.released() == server.cut);  // though the one before was of the same entry
  server.receive(MemberAnswer{f3, accepted(2, 5)});
  CHECK(server.raft.progress()[1].sending == Sending::replicate);
  CHECK(server.raft.progress()[1].match == LogIndex(5));
}

TEST_CASE("a receiver that answers heartbeats and takes no piece holds nobody up") {
  Keeper server;
  server.begin_for_receiver();
  server.add(200);
  server.beat(milliseconds(599));
  server.receive(MemberAnswer{f3, accepted(2, 0)});
  CHECK_FALSE(server.raft.wants_part());
  const Out out = server.beat(milliseconds(1));
  CHECK(std::count(out.begin(), out.end(), notice(ReceiverDropped{n2})) == 1);
  CHECK(places_in(out) == "0? ");
  CHECK(places_in(server.add(0, true)).empty());
  server.receive(MemberAnswer{f3, accepted(2, 0)});
  CHECK_FALSE(server.raft.wants_snapshot(server.now));
  server.taken(0);
  CHECK(server.raft.wants_snapshot(server.now));
}

TEST_CASE("proposals wait where the log outruns the snapshot") {
  Keeper server;
  server.lead(3);
  Out out;
  server.raft.begin_snapshot(server.now, out);
  server.keep(out);
  const auto propose = [&] {
    const Out said = server.step(Requested<Request>{RequestId(2), Propose{std::string(100, 'x')}});
    server.down();
    server.receive(MemberAnswer{f2, accepted(2, server.raft.log().last_index().value())});
    return said.at(0);
  };
  CHECK(propose() == answer(2, Proposed{LogIndex(6), Term(2)}));
  CHECK(propose() == answer(2, Proposed{LogIndex(7), Term(2)}));
  CHECK(propose() == answer(2, Busy{}));
  CHECK(server.raft.bytes_ahead_of_snapshot() == 232);
  server.add(32);
  CHECK(propose() == answer(2, Proposed{LogIndex(8), Term(2)}));
}

TEST_CASE("a full disk gets no part, unless somebody vouches for the room") {
  Keeper server;
  server.lead(3);
  Out out;
  server.raft.begin_snapshot(server.now, out);
  server.keep(out);
  Sampled full;
  full.vitals.disk_full = true;
  server.step(full);
  server.down();
  CHECK_FALSE(server.raft.wants_part());
  server.step(Requested<Request>{RequestId(3), TakeSnapshot{}});
  CHECK(server.raft.wants_part());
  server.step(full);
  CHECK_FALSE(server.raft.wants_part());
}

TEST_CASE("members that were never committed go with the log that named them") {
  Keeper server;
  Configuration alone;
  alone.voters = {{n1, f1}};
  server.receive(append(3, 1, 1, {entry_of(Term(3), alone)}));
  REQUIRE(server.raft.configuration() == alone);
  for (const Message& piece : install(5, 9, 4)) {
    server.receive(piece);
    server.down();
  }
  CHECK(server.raft.configured_at() == LogIndex(1));
  CHECK(server.raft.configuration() == two());
}

TEST_CASE("a follower takes a snapshot in place of its log") {
  const auto answers = [](const Out& out) {
    std::string text;
    for (const auto& effect : out) {
      const auto* sent = std::get_if<Send<Message>>(&effect);
      if (sent == nullptr) continue;
      if (const auto* taken = answer_in<SnapshotTaken>(sent->message))
        text += "taken " + std::to_string(taken->pieces) + " ";
      if (const auto* all = answer_in<AppendAccepted>(sent->message))
        text += "accepted " + std::to_string(all->match.value()) + " ";
    }
    return text;
  };
  Keeper server;
  server.receive(append(3, 1, 1, {command(2), command(3), command(3)}, 1));
  server.down();
  const auto take_all = [&](const std::vector<Message>& pieces) {
    for (std::size_t i = 0; i + 1 < pieces.size(); ++i) {
      CHECK(answers(server.receive(pieces[i])).empty());  // not before it is down
      CHECK(answers(server.down()) == "taken " + std::to_string(i + 1) + " ");
    }
    server.receive(pieces.back());
    return answers(server.down());
  };
  SUBCASE("that has its last entry: what is behind that stays") {
    CHECK(take_all(install(4, 3, 3)) == "accepted 3 ");
    CHECK(server.raft.log().last_index() == LogIndex(4));
  }
  SUBCASE("that has another one there: all of it goes") {
    CHECK(take_all(install(5, 3, 4)) == "accepted 3 ");
    CHECK(server.raft.log().last_index() == LogIndex(3));
    CHECK(server.raft.log().last_term() == Term(4));
  }
  SUBCASE("that ends before") {
    CHECK(take_all(install(5, 9, 4)) == "accepted 9 ");
    CHECK(server.raft.log().last_index() == LogIndex(9));
  }
  SUBCASE("and asks for the beginning when it lacks a piece") {
    server.receive(install(5, 9, 4)[1]);
    CHECK(answers(server.down()) == "taken 0 ");
    CHECK(server.raft.log().last_index() == LogIndex(4));
    return;
  }
  SUBCASE("from its beginning, when another leader sends one of the same entry") {
    server.receive(install(5, 9, 4)[0]);
    server.receive(install(5, 9, 4)[1]);
    server.down();
    CHECK(take_all(install(6, 9, 4)) == "accepted 9 ");
  }
  SUBCASE("unless it was damaged") {
    auto pieces = install(5, 9, 4);
    std::get<SnapshotPart>(*std::get<InstallSnapshot>(pieces[1]).piece).state = "other";
    CHECK(take_all(pieces).empty());
    CHECK(server.raft.log().last_index() == LogIndex(4));
    return;
  }
  const Raft::Arrived arrived = server.raft.take_arrived();
  CHECK(arrived.begins);
  CHECK(arrived.ends);
  CHECK(text_of(arrived.parts) == "state");
  CHECK(server.raft.commit() == arrived.index);
  const Keeper again(server.disk);
  CHECK(again.raft.log() == server.raft.log());
  CHECK(again.raft.commit() == server.raft.commit());
}
