#include "core/groups/node.hpp"

#include <doctest/doctest.h>

#include <algorithm>
#include <deque>

#include "core/groups/cut_reader.hpp"
#include "core/groups/founding.hpp"
#include "core/wire/codec.hpp"

namespace lockstep::groups {
namespace {

static_assert(Machine<Node>);

// Three nodes with the map and nine groups on each. Messages and syncs take no time.
struct ThreeNodes {
  struct Seat {
    Node node;
    std::vector<Record> disk;
    RecordSeq written = {};
    SetTimer<Timer> alarm = {};
  };
  Config config{.raft = {}, .map_members = {NodeId(1), NodeId(2), NodeId(3)}, .limits = {}};
  std::vector<raft::Member> members;
  std::vector<Seat> seats;
  std::deque<std::pair<std::size_t, Event<Alphabet>>> waiting;
  std::vector<Reply> replies;
  std::size_t parcels = 0;
  std::size_t relays = 0;
  std::set<std::set<NodeId>> cut_links;
  Instant now;

  explicit ThreeNodes(std::uint64_t move_bytes_per_s = 0) {
    config.level = one_store_level;
    config.move_bytes_per_s = move_bytes_per_s;
    if (move_bytes_per_s != 0) config.piece_bytes = 1000;
    config.raft.snapshot_bytes = 4096;
    ShardMap map;
    for (std::uint32_t id = 0; id < 10; ++id) {
      std::vector<NodeId>& those = map.groups[GroupId(id)].members = config.map_members;
      std::rotate(those.begin(), those.begin() + id % 3, those.end());
    }
    map.shards[""] = {GroupId(1), {}};
    for (const NodeId id : config.map_members) members.push_back({id, FolderId(id.value())});
    for (std::vector<Record>& disk : founding_records(map, members)) {
      waiting.emplace_back(seats.size(), Started<Record>{disk});
      seats.push_back({Node(members[seats.size()].node, config, seats.size()), std::move(disk)});
    }
    run(seconds(2));
  }

  void step(std::size_t place, const Event<Alphabet>& event) {
    Seat& seat = seats[place];
    Node::Out out;
    seat.node.step(now, event, out);
    int persists = 0;
    for (const auto& effect : out) {
      if (const auto* send = std::get_if<Send<Message>>(&effect)) {
        parcels += std::holds_alternative<Parcel>(send->message) ? 1U : 0U;
        relays += std::holds_alternative<Relay>(send->message) ? 1U : 0U;
        if (cut_links.contains({members[place].node, send->to})) continue;
        waiting.emplace_back(send->to.value() - 1,
                             Received<Message>{members[place].node, send->message});
      } else if (const auto* persist = std::get_if<Persist<Record>>(&effect)) {
        REQUIRE(++persists == 1);
        seat.disk.insert(seat.disk.end(), persist->records.begin(), persist->records.end());
        seat.written = RecordSeq(seat.written.value() + persist->records.size());
        waiting.emplace_back(place, Persisted{seat.written});
      } else if (const auto* alarm = std::get_if<SetTimer<Timer>>(&effect)) {
        seat.alarm = *alarm;
      } else if (const auto* answer = std::get_if<Answer<Reply>>(&effect)) {
        replies.push_back(answer->reply);
      }
    }
  }
  void run(Duration length) {
    for (const Instant end = now + length;;) {
      for (; !waiting.empty(); waiting.pop_front())
        step(waiting.front().first, waiting.front().second);
      const auto first =
          std::min_element(seats.begin(), seats.end(),
                           [](const Seat& a, const Seat& b) { return a.alarm.at < b.alarm.at; });
      now = std::min(first->alarm.at, end);
      if (first->alarm.at > end) return;
      waiting.emplace_back(first - seats.begin(), TimerFired<Timer>{{}, first->alarm.epoch});
    }
  }
  Reply ask(Request request, Duration patience = milliseconds(20)) {
    replies.clear();
    waiting.emplace_back(0, Requested<Request>{RequestId(1), std::move(request)});
    run(patience);
    REQUIRE(replies.size() == 1);
    return replies.front();
  }
  [[nodiscard]] std::vector<std::uint32_t> led() const {
    return {seats[0].node.groups_led(), seats[1].node.groups_led(), seats[2].node.groups_led()};
  }
};

TEST_CASE_FIXTURE(ThreeNodes, "leaders are spread, and a heartbeat is a parcel and its answer") {
  CHECK(led() == std::vector<std::uint32_t>{4, 3, 3});
  parcels = 0;
  run(config.raft.heartbeat * 10);
  CHECK(parcels == 10 * 6 * 2);
}

TEST_CASE_FIXTURE(ThreeNodes,
                  "a node that hands over has time to end before its groups come back") {
  CHECK(ask(HandOver{}, config.patience() / 2) == Reply(HandedOver{0}));
  CHECK(led().front() == 0);
  run(config.patience());
  CHECK(led() == std::vector<std::uint32_t>{4, 3, 3});
}

TEST_CASE_FIXTURE(ThreeNodes,
                  "quiet groups do not keep the log, and what is left of it is enough") {
  const kv::SessionId session =
      std::get<kv::SessionOpened>(std::get<kv::Reply>(ask(kv::OpenSession{}))).session;
  for (kv::Serial serial(1); serial <= kv::Serial(300); ++serial) {
    CHECK(ask(kv::ClientRequest{session, serial, serial, kv::Put{"k", std::string(1000, 'v')}}) ==
          Reply(kv::Reply(kv::Completed{serial, kv::Done{}})));
  }
  run(seconds(1));
  const Seat& seat = seats[2];
  const auto kept =
      static_cast<std::ptrdiff_t>(seat.written.value() - seat.node.released().value() + 1);
  CHECK(kept < 120);
  const std::vector<Record> rest(seat.disk.end() - kept, seat.disk.end());
  REQUIRE(flaw_in(rest).empty());
  Node again(members[2].node, config, 9);
  Node::Out out;
  again.step(now, Started<Record>{rest}, out);
  CHECK(again.groups().size() == 10);
  CHECK(again.replica(GroupId(1))->state().shards().store().data().at("k").size() == 1000);
  const RecordSeq written = seat.written;
  run(seconds(5));
  CHECK(seat.written == written);
}

TEST_CASE("snapshots keep the pace of moves while a node is written, and hurry when it is quiet") {
  ThreeNodes nodes(80'000);
  kv::Serial serial;
  const auto put = [&](const std::string& key, std::size_t size) {
    ++serial;
    nodes.ask(
        kv::ClientRequest{kv::SessionId(1), serial, serial, kv::Put{key, std::string(size, 'v')}});
  };
  for (int key = 0; key < 40; ++key) put(std::to_string(key), 1000);
  nodes.run(seconds(1));
  const raft::Raft& raft = nodes.seats[0].node.replica(GroupId(1))->raft();
  put("small", 1);
  nodes.waiting.emplace_back(0, Requested<Request>{RequestId(2), raft::TakeSnapshot{}});
  for (int turn = 0; turn < 50; ++turn) put("small", 1);
  CHECK(raft.writes_snapshot());
  nodes.run(nodes.config.raft.election_timeout_low);
  CHECK_FALSE(raft.writes_snapshot());
}

TEST_CASE("a move keeps its rate, and no snapshot repeats what is arriving") {
  ThreeNodes nodes(100'000);
  for (kv::Serial serial(1); serial <= kv::Serial(60); ++serial) {
    const kv::Put put{std::to_string(serial.value()), std::string(900, 'v')};
    nodes.ask(kv::ClientRequest{kv::SessionId(1), serial, serial, put});
  }
  nodes.ask(ChangeMap{MoveShard{"", GroupId(4)}});
  const Replica& target = *nodes.seats[0].node.replica(GroupId(4));
  const kv::Data& arrived = target.state().shards().store().data();
  nodes.run(milliseconds(100));
  const std::size_t before = arrived.size();
  const raft::LogIndex snapshot = target.raft().snapshot_index();
  nodes.run(milliseconds(300));
  CHECK(arrived.size() == before + 30);
  CHECK(target.raft().snapshot_index() == snapshot);
  nodes.run(seconds(1));
  CHECK(target.state().shards().serves("1"));
  CHECK(target.raft().snapshot_index() > raft::LogIndex(60));
}

TEST_CASE_FIXTURE(ThreeNodes, "a group's log gets the commits of its own keys alone") {
  ask(ChangeMap{SplitShard{"m"}});
  ask(ChangeMap{MoveShard{"m", GroupId(2)}}, seconds(1));
  kv::Transaction wish;
  for (const char* key : {"a", "b", "x"}) wish.then.push_back({kv::Verb::put, key, "v"});
  ask(kv::ClientRequest{kv::SessionId(1), kv::Serial(1), {}, kv::Authorized{.action = wish}});
  std::map<GroupId, std::string> keys;
  for (const Record& record : seats[0].disk) {
    for (const raft::Entry& entry : record.record.entries) {
      const Call call = wire::decode<Call>(entry.command.view()).value_or(Touch{});
      if (!std::holds_alternative<Commit>(call)) continue;
      for (const Intent& intent : std::get<Commit>(call).intents) keys[record.group] += intent.key;
    }
  }
  CHECK(keys == std::map<GroupId, std::string>{{GroupId(1), "ab"}, {GroupId(2), "x"}});
}

// Keys below "m" are in group 1 and the others in group 2. The two have different leaders.
struct WatchedNodes : ThreeNodes {
  kv::Serial serial;

  WatchedNodes() {
    ask(ChangeMap{SplitShard{"m"}});
    ask(ChangeMap{MoveShard{"m", GroupId(2)}}, seconds(1));
  }
  static const kv::Result& result_of(const Reply& reply) {
    return std::get<kv::Completed>(std::get<kv::Reply>(reply)).result;
  }
  // No time passes.
  kv::Revision write(std::vector<kv::Step> steps) {
    ++serial;
    const kv::Authorized wish{.action = kv::Transaction{.then = std::move(steps)}};
    waiting.emplace_back(
        0, Requested<Request>{RequestId(1),
                              kv::ClientRequest{kv::SessionId(1), serial, serial, wish}});
    run({});
    const auto reply = std::find_if(replies.begin(), replies.end(), [](const Reply& one) {
      return std::holds_alternative<kv::Reply>(one) &&
             std::holds_alternative<kv::Committed>(result_of(one));
    });
    REQUIRE(reply != replies.end());
    const kv::Revision revision = std::get<kv::Committed>(result_of(*reply)).revision;
    replies.erase(reply);
    return revision;
  }
  kv::Revision put(const std::string& key, std::size_t size = 1) {
    return write({{kv::Verb::put, key, std::string(size, 'v')}});
  }
  void await(const kv::Span& span, kv::Revision after) {
    replies.clear();
    waiting.emplace_back(0, Requested<Request>{RequestId(2), AwaitChanges{{}, {span, after}}});
    run({});
  }
  [[nodiscard]] std::string changes() const {
    if (replies.empty()) return "waits";
    std::string text;
    for (const kv::Change& one : std::get<kv::Followed>(result_of(replies.front())).changes)
      text += std::string(name_of(one.what)) + " " + one.key + "=" + one.value + ";";
    return text;
  }
};

TEST_CASE_FIXTURE(WatchedNodes, "revisions follow real time across groups and leaders of the map") {
  const kv::Revision first = put("a");
  for (const char* key : {"b", "c", "x"}) put(key);
  ask(HandOver{}, config.patience() / 2);
  for (const char* key : {"d", "y"}) put(key);
  await({"", true}, first);
  CHECK(changes() == "put b=v;put c=v;put x=v;put d=v;put y=v;");
}

TEST_CASE_FIXTURE(WatchedNodes, "a change is pushed without waiting for any timer") {
  put("x");
  await({"", true}, put("a"));
  CHECK(changes() == "waits");
  const kv::Revision last = write({{kv::Verb::erase, "a"}, {kv::Verb::append, "x", "w"}});
  CHECK(changes() == "delete a=;append x=w;");
  await({"", true}, last);
  put("y");
  CHECK(changes() == "put y=v;");
}

TEST_CASE_FIXTURE(WatchedNodes, "an idle watch outlives the feed of its group") {
  await({"idle"}, put("a"));
  for (int turn = 0; turn < 9; ++turn) put("a", 200'000);
  CHECK(changes() == "waits");
  put("idle");
  CHECK(changes() == "put idle=v;");
}

TEST_CASE_FIXTURE(WatchedNodes, "a position in the future raises no group") {
  const kv::Revision future(std::uint64_t{1} << 60);
  await({"", true}, future);
  run(config.patience() * 2);
  CHECK(changes().empty());
  CHECK(put("x") < future);
}

TEST_CASE("a part of a snapshot is due after its time, or after as many bytes of entries") {
  SnapshotPace pace({.raft = {},
                     .map_members = {},
                     .limits = {},
                     .piece_bytes = 100,
                     .move_bytes_per_s = 80'000});
  const Instant now;
  pace.begun(GroupId(1));
  CHECK(pace.take_part(now) == 400);
  pace.wrote_entries(now, 99);
  CHECK(pace.due(now) == now + milliseconds(10));
  pace.wrote_entries(now, 51);
  CHECK(pace.allows_part(now));
  CHECK(pace.take_part(now) == 150);
  CHECK_FALSE(pace.allows_part(now));
}

TEST_CASE_FIXTURE(ThreeNodes, "a replica that is removed is dropped, and comes back as another") {
  const GroupId group(1);
  const FolderId before = seats[1].node.replica(group)->raft().folder();
  ask(kv::ClientRequest{kv::SessionId(1), kv::Serial(1), {}, kv::Put{"k", "v"}});
  ask(ChangeMap{RemoveReplica{group, NodeId(2)}});
  run(config.patience() * 2);
  CHECK(seats[1].node.replica(group) == nullptr);
  CHECK_FALSE(by_group(seats[1].disk).contains(group));
  CHECK(std::get<Report>(ask(Survey{group}, seconds(1))).voters ==
        std::vector{NodeId(1), NodeId(3)});
  ask(ChangeMap{AddReplica{group, NodeId(2)}});
  run(seconds(1));
  const Replica& again = *seats[1].node.replica(group);
  CHECK(again.raft().folder() != before);
  CHECK(again.state().shards().store().data().at("k") == "v");
  CHECK(std::get<ShardMap>(ask(ReadMap{{}, true})).groups[group].changed == MapNumber{});
  CHECK(flaw_in(seats[1].disk).empty());
}

TEST_CASE_FIXTURE(ThreeNodes,
                  "a new group receives a shard, and a deleted group leaves no replica") {
  const auto refusal_of = [&](Wish wish) {
    return std::get<MapChanged>(ask(ChangeMap{std::move(wish)}, seconds(3))).refusal;
  };
  ask(kv::ClientRequest{kv::SessionId(1), kv::Serial(1), {}, kv::Put{"k", "v"}});
  CHECK_FALSE(refusal_of(CreateGroup{"new", {NodeId(2), NodeId(3)}}));
  const GroupId created = seats[2].node.groups().back();
  CHECK(seats[0].node.replica(created) == nullptr);  // although that node founded the group
  CHECK(refusal_of(DeleteGroup{GroupId(1)}) == NoChange::owns_shards);
  CHECK_FALSE(refusal_of(MoveShard{"", created}));
  CHECK(seats[2].node.replica(created)->state().shards().store().data().at("k") == "v");
  CHECK(seats[2].node.router().label_of(created) == "new");
  CHECK_FALSE(refusal_of(DeleteGroup{GroupId(1)}));
  for (const Seat& seat : seats) {
    CHECK_FALSE(by_group(seat.disk).contains(GroupId(1)));
    CHECK(flaw_in(seat.disk).empty());
  }
}

TEST_CASE("the replicas of a node that is vacated go to who has fewest, or away") {
  ShardMap map{MapNumber(1), {}, {}, {}};
  const NodeId a(1), b(2), c(3);
  map.groups[GroupId(0)].members = {a, b, c};
  map.groups[GroupId(1)].members = {a};
  map.groups[GroupId(2)].members = {b};
  CHECK(change(map, {Vacate{a, {a}}}) == NoChange::last_replica);
  CHECK(change(map, {RemoveReplica{GroupId(1), a}}) == NoChange::last_replica);
  CHECK_FALSE(change(map, {Vacate{a, {a, b, c}}}));
  CHECK(map.groups[GroupId(0)].members == std::vector{b, c});
  CHECK(map.groups[GroupId(1)].members == std::vector{c});
  end_change(map, GroupId(0), MapNumber(2));
  end_change(map, GroupId(1), MapNumber(2));
  CHECK(map.needs(a));
  end_change(map, GroupId(1), MapNumber(3));
  CHECK_FALSE(map.needs(a));
}

TEST_CASE("each group hears in its own numbers what is durable, and the oldest need decides") {
  constexpr GroupId a(1), b(2);
  LogShares log;
  log.found(100);
  log.found(b);
  for (const GroupId group : {a, b, a, a, b}) log.wrote(group, 10);
  auto told = log.persisted(RecordSeq(3));
  CHECK((told.size() == 2 && told[a] == RecordSeq(2) && told[b] == RecordSeq(1)));
  told = log.persisted(RecordSeq(4));
  CHECK((told.size() == 1 && told[a] == RecordSeq(3)));
  log.release(a, RecordSeq(3));
  CHECK(log.released() == RecordSeq(0));
  CHECK((log.bytes_kept_by(a) == 20 && log.bytes_kept_by(b) == 150));
  log.release(b, RecordSeq(1));
  CHECK(log.released() == RecordSeq(2));
  log.release(b, RecordSeq(2));
  CHECK(log.released() == RecordSeq(4));
}

TEST_CASE("a program that names no cluster level keeps the released one") {
  CHECK(Config().level == 4);
}

TEST_CASE_FIXTURE(ThreeNodes, "a client's retries at other nodes share one entry of the log") {
  const auto new_entries = [&](kv::Serial serial, const std::vector<std::uint32_t>& tokens) {
    const raft::Log& log = seats[1].node.replica(GroupId(1))->raft().log();
    const raft::LogIndex before = log.last_index();
    replies.clear();
    const kv::Transaction wish{.then = {{kv::Verb::put, "key", "value"}}};
    for (std::size_t place = 0; place < tokens.size(); ++place) {
      const kv::Authorized write{kv::TokenId(tokens[place]), true, 0, wish};
      const kv::ClientRequest request{kv::SessionId(1), serial, serial, write};
      waiting.emplace_back(place, Requested<Request>{RequestId(1), request});
    }
    // The leader's followers answer only after all attempts have reached it.
    std::deque<std::pair<std::size_t, Event<Alphabet>>> held;
    for (; !waiting.empty(); waiting.pop_front()) {
      const auto& [place, event] = waiting.front();
      if (log.last_index() > before && std::holds_alternative<Persisted>(event))
        held.push_back(waiting.front());
      else
        step(place, event);
    }
    CHECK(replies.empty());
    const std::uint64_t count = log.last_index().value() - before.value();
    waiting = std::move(held);
    run(milliseconds(20));
    CHECK(replies.size() == tokens.size());
    for (const Reply& reply : replies)
      CHECK(std::holds_alternative<kv::Completed>(std::get<kv::Reply>(reply)));
    return count;
  };
  REQUIRE(seats[1].node.replica(GroupId(1))->leads());
  new_entries(kv::Serial(1), {9});  // so that the nodes know the leader
  CHECK(new_entries(kv::Serial(2), {9, 9, 9}) == 1);
  CHECK(new_entries(kv::Serial(3), {9, 10}) == 2);
}

TEST_CASE_FIXTURE(ThreeNodes, "a late request locks nothing for a transaction that has ended") {
  const Replica& leader = *seats[1].node.replica(GroupId(1));
  REQUIRE(leader.leads());
  const Prepare late{{"key", GroupId(1), kv::Revision(1)}, {"key"}};
  waiting.emplace_back(1, Received<Message>{NodeId(1), Ask{Ticket(1), GroupId(1), late}});
  run(milliseconds(20));
  CHECK(leader.state().shards().tables().belongings.locks.empty());
}

TEST_CASE_FIXTURE(WatchedNodes, "a token's quota is enforced over a cut link between two leaders") {
  const auto put_limited = [&](const std::string& key) {
    ++serial;
    const kv::Transaction one{.then = {{kv::Verb::put, key, std::string(1000, 'v')}}};
    const kv::Authorized limited{kv::TokenId(9), false, 0, one, kv::Budget{3000}};
    return kv::Result(result_of(
        ask(kv::ClientRequest{kv::SessionId(1), serial, serial, limited}, config.patience())));
  };
  SUBCASE("of data groups") { cut_links.insert({NodeId(2), NodeId(3)}); }
  SUBCASE("of a data group and the map") {
    ask(ChangeMap{RemoveReplica{map_group, NodeId(1)}}, seconds(3));
    ask(ChangeMap{AddReplica{map_group, NodeId(1)}}, seconds(3));
    REQUIRE(seats[1].node.replica(map_group)->leads());
    cut_links.insert({NodeId(2), NodeId(3)});
  }
  CHECK(std::holds_alternative<kv::Committed>(put_limited("a")));
  CHECK(std::holds_alternative<kv::Committed>(put_limited("x")));
  CHECK(put_limited("y") == kv::Result(kv::Refused{kv::Why::over_quota}));
  cut_links.clear();
  run(seconds(1));
  put_limited("y");
  relays = 0;
  put_limited("y");
  CHECK(relays == 0);
}

TEST_CASE_FIXTURE(ThreeNodes, "a move to an unavailable group is cancelled after a while") {
  ask(ChangeMap{CreateGroup{"lost", {NodeId(3)}}}, seconds(3));
  const GroupId lost = seats[2].node.groups().back();
  for (const NodeId other : {NodeId(1), NodeId(2)}) cut_links.insert({other, NodeId(3)});
  ask(ChangeMap{MoveShard{"", lost}});
  CHECK(std::get<MapChanged>(ask(ChangeMap{CancelMove{"", MapNumber(1)}})).refusal ==
        NoChange::not_cancellable);
  const ShardMap& map = seats[0].node.replica(map_group)->state().map();
  run(config.patience() * (timeouts_before_cancel - 1));
  CHECK_FALSE(map.is_reversal(map.moves.at(0)));
  run(config.patience() * 2);
  CHECK(map.is_reversal(map.moves.at(0)));
  cut_links.clear();
  run(seconds(3));
  CHECK(map.moves.empty());
  CHECK(map.shards.find("")->group == GroupId(1));
}

TEST_CASE("a backup stays alive while it skips the copy of an arriving shard") {
  ThreeNodes nodes(100'000);
  for (kv::Serial serial(1); serial <= kv::Serial(40); ++serial) {
    const kv::Put put{std::to_string(serial.value()), std::string(32'000, 'v')};
    nodes.ask(kv::ClientRequest{kv::SessionId(1), serial, serial, put});
  }
  nodes.ask(ChangeMap{MoveShard{"", GroupId(8)}}, seconds(10));
  REQUIRE_FALSE(nodes.seats[0].node.replica(GroupId(8))->state().shards().serves(""));
  using enum CutReader::Status;
  CutReader reader(1);
  kv::Store restored;
  while (reader.status() != complete) {
    REQUIRE(reader.status() != ended);
    if (reader.status() == paused) reader.resume();
    if (reader.status() == has_part) restored.restore(reader.take_part());
    if (reader.status() == ready) {
      reader.keep();
      reader.read();
    }
    for (const Request& request : reader.take_requests()) {
      const auto* const call = std::get_if<CutCall>(&request);
      const bool is_slow =
          call != nullptr && call->group == GroupId(8) && call->step == CutStep::read;
      reader.hear(nodes.ask(request, is_slow ? milliseconds(600) : Duration()));
    }
  }
  CHECK(restored.data().size() == 40);
}

}  // namespace
}  // namespace lockstep::groups
