#include "sim/protocols/groups/journal/store_invariants.hpp"

#include <doctest/doctest.h>

namespace lockstep::sim {
namespace {

struct StoreHistory {
  // The log begins after index 1000, with a command for each letter. Returns the violated rules.
  std::string step(std::uint32_t node, std::uint64_t term, bool leads, std::string_view commands,
                   std::uint64_t committed, std::uint32_t vote = 0) {
    raft::Log log(raft::LogIndex(1000), raft::Term(1));
    for (const char letter : commands)
      log.append({raft::Term(1), raft::EntryKind::command, std::string(1, letter)});
    StoreInvariants::View view{cluster, raft::Term(term), leads, raft::LogIndex(1000 + committed),
                               &log};
    if (vote != 0) view.votes = {{view.term, NodeId(vote)}};
    std::string rules;
    for (const Violation& found : invariants.stepped({}, NodeId(node), view)) rules += found.rule;
    return rules;
  }
  raft::ClusterId cluster{1};
  StoreInvariants invariants;
};

TEST_CASE_FIXTURE(StoreHistory, "each invariant of the store's journal catches its violation") {
  REQUIRE(step(1, 5, true, "abc", 2) == "");
  CHECK(step(2, 5, true, "abc", 2) == "election safety");
  CHECK(step(3, 5, false, "ax", 2) == "state machine safety");
  CHECK(step(4, 6, true, "a", 1) == "leader completeness");
  CHECK(step(5, 5, false, "a", 2) == "commit beyond log");
  CHECK(step(1, 5, true, "ab", 2) == "leader append-only");
  CHECK(step(1, 5, false, "ab", 1) == "commit goes back");
  CHECK(step(1, 4, false, "ab", 1, 2) == "term goes back");
  invariants.started(NodeId(1), raft::FolderId(1));
  CHECK(step(1, 4, false, "ab", 0, 3) == "vote changed");
}

TEST_CASE_FIXTURE(StoreHistory, "a journal's late steps and other clusters are no violation") {
  CHECK(step(1, 5, true, "abc", 3) == "");
  CHECK(step(2, 4, true, "a", 1) == "");
  cluster = raft::ClusterId(2);
  CHECK(step(3, 5, true, "xy", 2) == "");
  CHECK(invariants.is_foreign(NodeId(3)));
  CHECK_FALSE(invariants.is_foreign(NodeId(1)));
}

}  // namespace
}  // namespace lockstep::sim
