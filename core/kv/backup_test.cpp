// A backup is the store at one moment, read in parts while it goes on.
#include <doctest/doctest.h>

#include "core/base/random.hpp"
#include "core/kv/lone_replica_for_tests.hpp"
#include "core/wire/codec.hpp"

namespace lockstep::kv::backup_tests {

TEST_CASE(
    "a backup equals the store at its beginning, whatever is written and snapshotted meanwhile") {
  for (std::uint64_t seed = 1; seed <= 50; ++seed) {
    Random random(seed);
    Config config;
    config.snapshot_part_bytes = 1 + random.below(4);
    config.raft.snapshot_bytes = 300;
    LoneReplica server(config);
    const SessionId session = server.open();
    Serial serial;
    const auto write = [&](int count) {
      for (int i = 0; i < count; ++i) {
        const std::string key = std::to_string(random.below(20)),
                          value = std::to_string(random.below(99));
        const Operation choice[] = {Put{key, value}, Append{key, value}, Delete{key},
                                    CompareAndSet{key, "", value}};
        server.ask(ClientRequest{session, ++serial, {}, choice[random.below(4)]});
      }
    };
    write(60);
    Store then = server.replica.store();
    then.end_scan();  // of a snapshot that may be under way
    const raft::LogIndex index = std::get<ReadReady>(server.ask(AskReadIndex{})).index;
    Store copy;
    for (std::uint64_t place = 0;; ++place) {
      const auto part = std::get<BackupPart>(server.ask(ReadBackup{7, place, index}));
      REQUIRE(part.index == index);
      if (part.state.empty()) break;
      copy.restore(wire::decode<std::vector<Saved>>(part.state.view()).value());
      write(5);
    }
    REQUIRE(copy == then);
  }
}

TEST_CASE("one backup is read at a time, each part once, and one that nobody reads ends") {
  LoneReplica server;
  CHECK(server.ask(ReadBackup{7, 0, server.replica.applied().next()}) == Reply(Busy{}));
  CHECK(std::holds_alternative<BackupPart>(server.ask(ReadBackup{7, 0, {}})));
  CHECK(server.ask(ReadBackup{8, 0, {}}) == Reply(Busy{}));
  CHECK(server.ask(ReadBackup{8, 1, {}}) == Reply(Stale{}));
  CHECK(server.ask(ReadBackup{7, 2, {}}) == Reply(Stale{}));
  server.pass(backup_patience);
  CHECK(server.ask(ReadBackup{7, 1, {}}) == Reply(Stale{}));
  CHECK(server.replica.store() == Store());
}

TEST_CASE("while clients write, each part of a snapshot goes down with an entry") {
  Config config;
  config.snapshot_part_bytes = 100;
  LoneReplica server(config);
  const SessionId session = server.open();
  Serial serial;
  const auto put = [&](std::size_t bytes) {
    ++serial;
    return ClientRequest{
        session, serial, {}, Put{std::to_string(serial.value()), std::string(bytes, 'v')}};
  };
  for (int i = 0; i < 20; ++i) server.ask(put(100));
  Replica::Out begins;
  server.replica.step(server.now, Requested<Request>{RequestId(1), TakeSnapshot{}}, begins);
  ++server.written;
  server.ask(put(1));
  const std::size_t records = server.disk.size();
  server.ask(put(1));
  CHECK(server.disk.size() == records + 2);
  CHECK(server.replica.raft().writes_snapshot());
  server.pass(config.raft.heartbeat);
  CHECK_FALSE(server.replica.raft().writes_snapshot());
}

TEST_CASE("a part that keeps a write waiting is a quarter of one that goes down alone") {
  const auto parts_of_snapshot = [](bool is_written_to) {
    Config config;
    config.snapshot_part_bytes = 4000;
    LoneReplica server(config);
    const SessionId session = server.open();
    Serial serial;
    const auto put = [&](int key, std::size_t bytes) {
      ++serial;
      server.ask(ClientRequest{session, serial, serial,
                               Put{std::to_string(key), std::string(bytes, 'v')}});
    };
    for (int key = 0; key < 200; ++key) put(key, 200);
    Replica::Out begins;
    server.replica.step(server.now, Requested<Request>{RequestId(1), TakeSnapshot{}}, begins);
    ++server.written;
    put(0, 1);
    const std::size_t records = server.disk.size();
    std::size_t writes = 0;
    for (; is_written_to && server.replica.raft().writes_snapshot(); ++writes) put(0, 1);
    server.pass(config.raft.heartbeat);
    REQUIRE_FALSE(server.replica.raft().writes_snapshot());
    return server.disk.size() - records - writes;
  };
  CHECK(parts_of_snapshot(true) >= 3 * parts_of_snapshot(false));
}

}  // namespace lockstep::kv::backup_tests
