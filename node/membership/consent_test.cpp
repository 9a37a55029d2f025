#include "node/membership/consent.hpp"

#include <doctest/doctest.h>

#include <utility>

namespace lockstep::node {
namespace {

// Member 3 is dead, and 4 takes its place.
struct Step {
  Roster roster = roster_of(3);
  Seats next{{NodeId(1), {}}, {NodeId(2), {}}, {NodeId(4), {}}};
  ReconfigurationVotes opinions;

  ReconfigurationVote& runs(std::uint32_t node) {
    return opinions[NodeId(node)].emplace_back(
        ReconfigurationVote{ServiceId::messages, false, 0, ""});
  }
  void runs_nothing(std::uint32_t node) { opinions[NodeId(node)] = {}; }
  [[nodiscard]] std::string obstacle() const { return obstacle_to_step(roster, next, opinions); }
};

TEST_CASE("a leader that runs nothing beside the store asks until no majority can") {
  Step step;
  step.runs_nothing(1);
  step.runs_nothing(4);
  CHECK(step.obstacle() == "a majority of the voters has not answered yet");
  step.runs_nothing(2);
  CHECK(step.obstacle().empty());
  step.runs(3);
  CHECK(step.obstacle().empty());
}

TEST_CASE("before a joint roster every newcomer runs the same, and one member consents") {
  Step step;
  step.runs(1);
  ReconfigurationVote& second = step.runs(2);
  CHECK(step.obstacle() == "member 4 has not answered yet");
  step.runs_nothing(4);
  CHECK(step.obstacle().starts_with("member 4 runs no messages"));
  ReconfigurationVote& newcomer = step.runs(4);
  newcomer.lacks = "something";
  CHECK(step.obstacle() == "at member 4: something");
  newcomer = {ServiceId::messages, false, 1, ""};
  CHECK(step.obstacle() == "members 1 and 4 differ in messages.mode; give both the same");
  newcomer.settings = 0;
  CHECK(step.obstacle().starts_with("the messages are being copied"));
  second.consents = true;
  CHECK(step.obstacle().empty());
}

TEST_CASE("a joint roster waits for the consent alone") {
  Step step;
  step.roster.outgoing = std::exchange(step.roster.voters, step.next);
  step.runs(1).lacks = "something";
  ReconfigurationVote& second = step.runs(2);
  CHECK(step.obstacle().starts_with("the messages are being copied"));
  second.consents = true;
  CHECK(step.obstacle().empty());
}

TEST_CASE("the election names an older release before a change, and a disputed key during it") {
  Step step;
  for (const std::uint32_t node : {1U, 2U, 4U})
    step.runs(node) = {ServiceId::election, true, 42 ^ copies_values_safely, ""};
  CHECK(step.obstacle().empty());
  step.opinions[NodeId(2)][0].settings = 42;
  CHECK(step.obstacle().starts_with("members 1 and 2 run different releases"));

  step.roster.outgoing = std::exchange(step.roster.voters, step.next);
  step.opinions[NodeId(4)][0].lacks = "a key";
  CHECK(step.obstacle().empty());
  for (auto& [node, votes] : step.opinions) votes[0].consents = false;
  CHECK(step.obstacle() == "at member 4: a key");
}

TEST_CASE("during a conversion no voter leaves before the groups run and consent") {
  Step step;
  for (const NodeId node : {NodeId(1), NodeId(2)}) require_vote_of_groups(step.opinions[node]);
  CHECK(step.obstacle().starts_with("the group map has no leader"));
  step.opinions[NodeId(2)] = {{ServiceId::groups, true, 0, ""}};
  require_vote_of_groups(step.opinions[NodeId(2)]);
  CHECK(step.obstacle().empty());
}

}  // namespace
}  // namespace lockstep::node
