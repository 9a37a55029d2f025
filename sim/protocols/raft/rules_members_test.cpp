#include <doctest/doctest.h>

#include <cstdint>
#include <string>
#include <vector>

#include "sim/protocols/raft/format.hpp"
#include "sim/protocols/raft/rules.hpp"

namespace lockstep::sim {
namespace {

using raft::LogIndex;
using raft::Term;

// Votes and copies count by the members that the log names.
TEST_CASE("leader without votes: while members change both majorities are needed") {
  const auto member = [](std::uint32_t n) { return raft::Member{NodeId(n), raft::FolderId(n)}; };
  const raft::Configuration joint{
      {member(1), member(2), member(3)}, {member(3), member(4), member(5)}, {}, {}, {}, {}};
  const auto elected = [&](std::vector<std::uint32_t> voters, std::uint64_t folder_of_3) {
    RaftRules rules(5);
    const Instant now;
    for (std::uint32_t n = 1; n <= 5; ++n)
      rules.started(now, NodeId(n), {raft::founding_record(joint)}, raft::FolderId(n));
    if (folder_of_3 != 3) rules.started(now, NodeId(3), {}, raft::FolderId(folder_of_3));
    for (const std::uint32_t n : voters) {
      const RaftView view{.term = Term(2),
                          .vote = NodeId(1),
                          .role = n == 1 ? raft::RoleName::candidate : raft::RoleName::follower,
                          .commit = {},
                          .last_index = LogIndex(n == 3 && folder_of_3 != 3 ? 0 : 1),
                          .last_term = Term(n == 3 && folder_of_3 != 3 ? 0 : 1)};
      rules.stepped(now, NodeId(n), view, std::vector<raft::Record>{{Term(2), NodeId(1), {}, {}}});
      rules.told_durable(NodeId(n), RecordSeq(1));
    }
    rules.stepped(now, NodeId(1),
                  {.term = Term(2),
                   .vote = NodeId(1),
                   .role = raft::RoleName::leader,
                   .commit = {},
                   .last_index = LogIndex(1),
                   .last_term = Term(1)},
                  {});
    const auto found = rules.take();
    return found.empty() ? std::string() : found.front().rule;
  };
  CHECK(elected({1, 2, 4, 5}, 3).empty());
  CHECK(elected({1, 3, 4}, 3).empty());
  CHECK(elected({1, 2, 4}, 3) == "leader without votes");
  CHECK(elected({1, 4, 5}, 3) == "leader without votes");
  CHECK(elected({1, 3, 4}, 8) == "leader without votes");  // 3 has another disk than it had
}

// One server of three whose log begins with its members; what the rules say of its next step.
struct Founded {
  Founded() { rules.started({}, NodeId(1), {raft::founding_record(first)}, raft::FolderId(1)); }
  std::string writes(raft::Record record, std::uint64_t commit, std::uint64_t last) {
    const RaftView view{Term(1),          nobody,         raft::RoleName::leader,
                        LogIndex(commit), LogIndex(last), Term(1)};
    rules.stepped({}, NodeId(1), view, std::vector{std::move(record)});
    return broken();
  }
  std::string adopts(const raft::Configuration& next, std::uint64_t commit) {
    return writes({Term(1), nobody, LogIndex(2), {entry_of(Term(1), next)}}, commit, 2);
  }
  std::string keeps(const raft::SnapshotPiece& piece, std::uint64_t last = 1) {
    return writes({Term(1), nobody, {}, {entry_of(Term(1), piece)}}, 1, last);
  }
  std::string broken() {
    const auto found = rules.take();
    return found.empty() ? "" : found.front().rule;
  }
  const raft::Configuration first = first_members(3, 3);
  RaftRules rules{3, false};
};

TEST_CASE("configuration safety: a leap, a change too soon, old members, a snapshot of others") {
  const raft::Configuration all = first_members(3, 3), one = first_members(1, 3);
  raft::Configuration joint = one;
  joint.outgoing = all.voters;
  CHECK(Founded().adopts(one, 1) == "configuration safety");
  CHECK(Founded().adopts(joint, 0) == "configuration safety");
  Founded server;
  CHECK(server.adopts(joint, 1).empty());
  server.rules.goes_by({}, NodeId(1), LogIndex(2));
  CHECK(server.broken().empty());
  server.rules.goes_by({}, NodeId(1), LogIndex(1));
  CHECK(server.broken() == "configuration safety");
  CHECK(Founded().keeps(raft::SnapshotBegin{LogIndex(1), Term(1), LogIndex(1), all, true}).empty());
  CHECK(Founded().keeps(raft::SnapshotBegin{LogIndex(1), Term(1), LogIndex(1), one, true}) ==
        "configuration safety");
}

TEST_CASE("a snapshot changes no state, and drops no entries that agree with it") {
  Founded server;
  server.rules.has_state({}, NodeId(1), LogIndex(1), 5);
  server.rules.has_state({}, NodeId(2), LogIndex(1), 5);
  CHECK(server.broken().empty());
  server.rules.has_state({}, NodeId(3), LogIndex(1), 6);
  CHECK(server.broken() == "state machine safety");
  CHECK(server.adopts(server.first, 1).empty());
  CHECK(server.keeps(raft::SnapshotBegin{LogIndex(1), Term(1), LogIndex(1), server.first}, 2)
            .empty());
  CHECK(server.keeps(raft::SnapshotPart{"", true, 0}, 1) == "log matching");
}

TEST_CASE("a snapshot is judged by what was committed, also if no server still has the entries") {
  const auto installs = [](std::uint64_t index, std::uint64_t term) {
    Founded server;
    CHECK(server.adopts(server.first, 1).empty());
    CHECK(server.writes({Term(1), nobody, {}, {}}, 2, 2).empty());
    server.rules.started({}, NodeId(1), {}, raft::FolderId(9));
    const auto piece = [](const raft::SnapshotPiece& one) {
      return raft::Record{Term(2), nobody, {}, {entry_of(Term(2), one)}};
    };
    const raft::SnapshotBegin begin{LogIndex(index), Term(term), LogIndex(1), server.first};
    const RaftView view{Term(2),         nobody,          raft::RoleName::follower,
                        LogIndex(index), LogIndex(index), Term(term)};
    server.rules.stepped({}, NodeId(2), view,
                         std::vector{piece(begin), piece(raft::SnapshotPart{"", true, 0})});
    return server.broken();
  };
  CHECK(installs(1, 1).empty());
  CHECK(installs(2, 1).empty());
  CHECK(installs(2, 2) == "state machine safety");
  CHECK(installs(3, 1) == "state machine safety");
  CHECK(installs(0, 0) == "state machine safety");
}

TEST_CASE("stale lease: a vote before the promised time, a read behind what is committed") {
  Founded server;
  server.rules.votes(Instant(5), NodeId(3), Instant(5));
  CHECK(server.adopts(server.first, 1).empty());
  server.rules.reads_by_lease({}, NodeId(1));
  CHECK(server.broken().empty());
  server.rules.votes(Instant(4), NodeId(3), Instant(5));
  CHECK(server.broken() == "stale lease");
  server.rules.reads_by_lease({}, NodeId(2));
  CHECK(server.broken() == "stale lease");
}

}  // namespace
}  // namespace lockstep::sim
