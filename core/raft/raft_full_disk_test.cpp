// A disk without room: Raft::disk_filled.
#include <doctest/doctest.h>

#include <algorithm>

#include "core/raft/link_probe.hpp"
#include "core/raft/server_for_tests.hpp"

namespace lockstep::raft {
namespace {

Out fills(Server& server, bool full = true) {
  Out out;
  server.raft.disk_filled(server.now, full, out);
  for (const auto& effect : out) {
    if (std::holds_alternative<Persist<Record>>(effect)) ++server.written;
  }
  return out;
}

// n1 leads term 1, everybody has its no-op, and its disk is full.
Server full_leader(std::vector<NodeId> members = {n1, n2, n3, n4, n5}) {
  Server server(plain(), {}, std::move(members));
  server.lead();
  server.everything_accepted();
  const AppendEntries trial = append(1, 1, 1, {noop(1)}, 1);
  const Out out = fills(server);
  CHECK(out.front() == send(n2, trial));
  CHECK(out.back() == persist(1, n1, 2, {noop(1)}));
  check_effects(fills(server), {});  // told again
  server.all_persisted();
  return server;
}

}  // namespace

TEST_CASE("a leader with a full disk takes no writes, and answers reads") {
  Server server = full_leader();
  check_effects(server.request(1, Propose{"x"}), {answer(1, Busy{})});
  server.request(2, Read{});
  server.receive(n2, accepted(1, 1, 1));
  CHECK(server.receive(n3, accepted(1, 1, 1)).at(0) == answer(2, ReadReady{LogIndex(1)}));
  fills(server, false);
  CHECK(server.request(3, Propose{"x"}).at(0) == answer(3, Proposed{LogIndex(3), Term(1)}));
}

TEST_CASE("it hands over as soon as a majority of others has room, to one that has") {
  Server server = full_leader();
  server.receive(n4, accepted(1, 2));
  server.receive(n5, accepted(1, 2));
  CHECK(server.raft.commit() == LogIndex(2));
  CHECK(server.raft.successor() == nobody);  // two and a full one commit, two alone do not
  check_effects(server.receive(n3, accepted(1, 2)),
                {notice(TransferBegan{Term(1), n3}), send(n3, TimeoutNow{Term(1)})});
}

TEST_CASE("with a majority of full disks the office stays where it is") {
  Server server = full_leader({n1, n2, n3});
  server.receive(n2, accepted(1, 2));
  for (int i = 0; i < 20; ++i) {
    server.ring(server.heartbeat);
    server.receive(n2, accepted(1, 2));
    server.receive(n3, accepted(1, 1));
  }
  CHECK(server.raft.role() == RoleName::leader);
  CHECK(server.raft.successor() == nobody);
  server.receive(n3, accepted(1, 2));  // it has room again
  CHECK(server.raft.successor() != nobody);
}

TEST_CASE("among five voters a full leader hands over although it does not reach two of them") {
  // The other members are silent.
  const auto hands_over = [](std::vector<NodeId> members, const std::vector<NodeId>& with_room,
                             const std::vector<NodeId>& full) {
    Server server = full_leader(std::move(members));
    for (int beat = 0; beat < 40 && server.raft.successor() == nobody; ++beat) {
      for (const NodeId member : with_room) server.receive(member, accepted(1, 2));
      for (const NodeId member : full) server.receive(member, accepted(1, 1));
      server.ring(server.heartbeat);
    }
    CHECK(server.raft.role() == RoleName::leader);
    return server.raft.successor();
  };
  CHECK(hands_over({n1, n2, n3, n4, n5}, {n2, n3}, {}) == n2);
  CHECK(hands_over({n1, n2, n3, n4, n5}, {n3}, {n2}) == n3);
  CHECK(hands_over({n1, n2, n3, n4, n5}, {n3, n4}, {n2}) == n3);
  CHECK(hands_over({n1, n2, n3, n4, n5}, {}, {n2, n3}) == nobody);
  CHECK(hands_over({n1, n2, n3, n4, n5}, {n4}, {n2, n3}) == nobody);
  CHECK(hands_over({n1, n2, n3}, {n2}, {}) == nobody);
}

TEST_CASE("among three voters a full leader hands over once its successor reaches the third") {
  Server server = full_leader({n1, n2, n3});
  Out last;
  for (int beat = 0; beat < 40; ++beat) {
    server.receive(n2, accepted(1, 2));
    last = server.ring(server.heartbeat);
  }
  CHECK(std::ranges::count(last, send(n2, link_probe)) == 1);
  server.receive(n2, link_answer);
  server.receive(n3, link_probe);  // it lacks the entry that would show that it has space
  CHECK(server.raft.successor() == nobody);
  server.receive(n2, link_probe);
  CHECK(server.raft.successor() == n2);
}

TEST_CASE("a follower passes its leader's probe on, and answers another one if it has space") {
  Server server(plain(), {}, {n1, n2, n3});
  server.receive(n2, append(1, 0, 0));
  server.all_persisted();
  check_effects(server.receive(n2, link_probe), {send(n3, link_probe)});
  check_effects(server.receive(n3, link_answer), {send(n2, link_probe)});
  check_effects(server.receive(n3, link_probe), {send(n3, link_answer)});
  fills(server);
  check_effects(server.receive(n3, link_probe), {});
}

TEST_CASE("a leader that a bad disk keeps in office makes way if the others could commit") {
  // After every heartbeat, n2 has all entries. The `slow` members gain one in `every` heartbeats.
  const auto role_after = [](std::vector<NodeId> members, const std::vector<NodeId>& slow,
                             std::uint64_t every) {
    Server server(plain(), {}, std::move(members));
    server.lead();
    for (std::uint64_t id = 1; id <= 10; ++id) server.request(id, Propose{"x"});
    server.all_persisted();
    for (std::uint64_t beat = 0; beat < 40; ++beat) {
      server.ring(server.heartbeat);
      if (server.raft.members().size() == 5) server.everything_accepted({n2});
      for (const NodeId member : slow) server.receive(member, accepted(1, 1 + beat / every));
    }
    return server.raft.role();
  };
  CHECK(role_after({n1, n2, n3, n4, n5}, {n3}, 100) == RoleName::follower);
  CHECK(role_after({n1, n2, n3, n4, n5}, {n3}, 10) == RoleName::leader);
  CHECK(role_after({n1, n2, n3, n4, n5}, {n3, n4}, 100) == RoleName::leader);
  CHECK(role_after({n1, n2, n3}, {n3}, 100) == RoleName::leader);
}

TEST_CASE("a successor that does not take over is given up, and the next one is asked") {
  Server server = full_leader({n1, n2, n3});
  server.receive(n2, accepted(1, 2));
  server.receive(n3, accepted(1, 2));
  const NodeId first = server.raft.successor();
  REQUIRE(first == n2);
  for (int i = 0; i < 5; ++i) {
    server.ring(server.heartbeat);
    server.receive(n3, accepted(1, 2));
  }
  CHECK(server.raft.successor() == n3);
}

TEST_CASE("a member with a full disk that is elected hands over to one that takes its no-op") {
  Server server(plain(), {}, {n1, n2, n3});
  fills(server);
  server.lead();
  server.receive(n2, accepted(1, 1));
  CHECK(server.raft.successor() == nobody);
  server.receive(n3, accepted(1, 1));
  CHECK(server.raft.successor() == n2);
}

TEST_CASE("who does not lead says who does, whatever its disk") {
  Server server;
  server.receive(n2, append(1, 0, 0));
  check_effects(fills(server), {});
  check_effects(server.request(1, Propose{"x"}), {answer(1, NotLeader{n2})});
}

}  // namespace lockstep::raft
