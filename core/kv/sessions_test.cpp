// What ends sessions and their answers: the log's time, and a limit in bytes.
#include <doctest/doctest.h>

#include "core/kv/client_for_tests.hpp"
#include "core/kv/lone_replica_for_tests.hpp"

namespace lockstep::kv::session_tests {

TEST_CASE(
    "a session ends when it was idle for the limit, and time without a leader is not counted") {
  Config config;
  config.session_idle = seconds(8);
  LoneReplica first(config);
  const SessionId idle = first.open(), busy = first.open();
  first.pass(seconds(6));
  first.ask(ClientRequest{busy, Serial(1), {}, Put{"k", "v"}});
  first.ask(TakeSnapshot{});
  REQUIRE(first.replica.raft().snapshot_index() == first.replica.applied());
  LoneReplica next(config, first.disk, first.now + seconds(1000));
  CHECK(next.replica.store() == first.replica.store());
  next.pass(seconds(2));
  CHECK(next.replica.store().has_session(idle));
  next.pass(seconds(3));
  CHECK(next.ask(ClientRequest{idle, Serial(1), {}, Put{"k", "w"}}) ==
        Reply(SessionExpired{Serial(1), idle}));
  CHECK(next.replica.store().has_session(busy));
  next.pass(seconds(5));
  CHECK(next.replica.store().session_count() == 0);
  CHECK(next.replica.store().answer_bytes() == 0);
  const std::size_t records = next.disk.size();
  next.pass(seconds(10));
  CHECK(next.disk.size() == records);
}

TEST_CASE(
    "of too many bytes of answers the oldest of the heaviest session go, and none is applied "
    "again") {
  Config config;
  config.max_answer_bytes = 5000;
  LoneReplica server(config);
  const SessionId light = server.open(), heavy = server.open();
  const ClientRequest once{light, Serial(1), {}, Append{"once", "x"}};
  server.ask(once);
  const auto put = [&](std::uint64_t serial) {
    return server.ask(ClientRequest{heavy, Serial(serial), {}, Put{"k", std::string(1000, 'v')}});
  };
  for (std::uint64_t serial = 1; serial < 20; serial += 2) {
    put(serial);
    server.ask(ClientRequest{heavy, Serial(serial + 1), {}, CompareAndSet{"k", "other", "w"}});
  }
  CHECK(server.replica.store().answer_bytes() == 9 * 1000 + 21 * 32);
  server.pass(milliseconds(100));
  CHECK(server.replica.store().answer_bytes() == 2 * 1000 + 6 * 32);
  CHECK(put(1) == Reply(Stale{Serial(1)}));
  CHECK(put(19) == client_tests::done(19));
  CHECK(server.ask(once) == client_tests::done(1));
  CHECK(server.replica.store().read("once") == Result(Found{"x"}));
}

TEST_CASE("an answer under the highest serial goes with its session") {
  Store store;
  store.apply(raft::LogIndex(1), OpenSession{});
  store.apply(raft::LogIndex(2),
              ClientRequest{SessionId(1), Serial(UINT64_MAX), {}, Put{"k", "v"}});
  store.apply(raft::LogIndex(3), Tick{{}, {}, 1});
  CHECK(store.session_count() == 0);
}

TEST_CASE("a client that was idle for half the limit opens a session first") {
  ClientConfig config = client_tests::plain;
  config.session_idle = seconds(10);
  client_tests::Hand hand(config);
  const Put put{"k", "v"};
  hand.ask(1, put);
  hand.open(5);
  hand.hear(hand.only().to, client_tests::done(1));
  SUBCASE("with nothing under way") {
    hand.pass(seconds(5));
    hand.ask(2, put);
    hand.open(9);
    CHECK(hand.only().request == client_tests::request(9, 2, 2, put));
  }
  SUBCASE("not while a write is") {
    hand.pass(milliseconds(4990));
    hand.ask(2, put);
    CHECK(hand.only().request == client_tests::request(5, 2, 2, put));
    hand.pass(milliseconds(20));
    hand.ask(3, put);
    CHECK(hand.only().request == client_tests::request(5, 3, 2, put));
  }
}

}  // namespace lockstep::kv::session_tests
