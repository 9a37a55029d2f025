// The cases and results of etcd's two tables of joint quorums (the etcd authors, Apache 2.0):
// quorum/testdata/joint_commit.txt of etcd-io/raft at c3c7ca18, and
// raft/quorum/testdata/joint_vote.txt of etcd-io/etcd at 3972869a. All rows are here, in their
// order, and each is tried with either half as the new voters.
//
// What does not apply, because a configuration without voters is none here: the first row of the
// votes, where etcd lets an empty one win, and the second order of the four rows with one half.
#include <doctest/doctest.h>

#include <array>
#include <cstddef>
#include <cstdint>
#include <string_view>
#include <vector>

#include "core/raft/electorate.hpp"

using namespace lockstep;
using namespace lockstep::raft;

namespace {
namespace joint_tables {

constexpr FolderId any_folder(1);

// A digit is a node.
std::vector<Member> half_of(std::string_view digits) {
  std::vector<Member> half;
  for (const char digit : digits)
    half.push_back({NodeId(static_cast<std::uint32_t>(digit - '0')), any_folder});
  return half;
}

// No row skips a node, so n1 is at place 0, n2 at place 1, and so on.
Electorate joint_of(std::string_view voters, std::string_view outgoing) {
  Configuration joint;
  joint.voters = half_of(voters);
  joint.outgoing = half_of(outgoing);
  return Electorate(joint, NodeId(1));
}

struct CommitRow {
  std::string_view first, second;
  std::array<int, 6> matches;  // by place; 0: not heard from
  int committed;
};

constexpr CommitRow commit_rows[] = {
    {"123", "", {100, 101, 99}, 100},
    {"1", "2", {0, 0}, 0},
    {"1", "2", {100, 0}, 0},
    {"1", "2", {13, 100}, 13},
    {"1", "1", {0}, 0},
    {"1", "1", {100}, 100},
    {"13", "2", {0, 0, 0}, 0},
    {"13", "2", {100, 0, 0}, 0},
    {"13", "2", {100, 50, 0}, 0},
    {"13", "2", {100, 50, 45}, 45},
    {"12", "2", {0, 0}, 0},
    {"12", "2", {100, 0}, 0},
    {"12", "2", {0, 100}, 0},
    {"12", "2", {50, 100}, 50},
    {"12", "2", {100, 50}, 50},
    {"12", "34", {50, 0, 0, 0}, 0},
    {"12", "34", {50, 0, 49, 0}, 0},
    {"12", "34", {50, 48, 49, 0}, 0},
    {"12", "34", {50, 48, 49, 47}, 47},
    {"12", "23", {0, 0, 0}, 0},
    {"12", "23", {100, 0, 0}, 0},
    {"12", "23", {0, 100, 0}, 0},
    {"12", "23", {0, 100, 99}, 0},
    {"12", "23", {101, 100, 99}, 99},
    {"12", "12", {0, 0}, 0},
    {"12", "12", {0, 40}, 0},
    {"12", "12", {41, 40}, 40},
    {"123", "456", {0, 0, 0, 0, 0, 0}, 0},
    {"123", "456", {100, 0, 0, 0, 0, 0}, 0},
    {"123", "456", {100, 0, 0, 90, 0, 0}, 0},
    {"123", "456", {100, 99, 0, 0, 0, 0}, 0},
    {"123", "456", {0, 99, 90, 97, 95, 0}, 90},
    {"123", "456", {92, 99, 90, 97, 95, 0}, 92},
    {"123", "456", {92, 99, 90, 97, 95, 77}, 92},
    {"123", "145", {0, 0, 0, 0, 0}, 0},
    {"123", "145", {100, 0, 0, 0, 0}, 0},
    {"123", "145", {100, 101, 0, 0, 0}, 0},
    {"123", "145", {100, 101, 100, 0, 0}, 0},
    {"123", "145", {0, 100, 0, 99, 98}, 0},
    {"123", "145", {0, 100, 99, 99, 98}, 98},
    {"123", "145", {1, 100, 99, 99, 98}, 98},
    {"123", "145", {100, 100, 99, 99, 98}, 99},
    {"123", "234", {0, 0, 0, 0}, 0},
    {"123", "234", {0, 100, 99, 0}, 99},
    {"123", "234", {98, 100, 99, 0}, 99},
    {"123", "234", {100, 100, 99, 0}, 99},
    {"123", "234", {100, 100, 99, 98}, 99},
    {"123", "234", {100, 0, 0, 101}, 0},
    {"123", "234", {100, 99, 0, 101}, 99},
    {"123", "123", {50, 45, 0}, 45},
};

enum Result { won, undecided, lost };

struct VoteRow {
  std::string_view first, second;
  std::string_view answers;  // by place: + granted, - refused, . none yet
  Result result;
};

constexpr VoteRow vote_rows[] = {
    {"1", "", ".", undecided},
    {"1", "", "+", won},
    {"1", "", "-", lost},
    {"1", "1", ".", undecided},
    {"1", "1", "+", won},
    {"1", "1", "-", lost},
    {"1", "2", "..", undecided},
    {"1", "2", "+.", undecided},
    {"1", "2", "++", won},
    {"1", "2", "+-", lost},
    {"1", "2", "-.", lost},
    {"1", "2", "--", lost},
    {"1", "2", "-+", lost},
    {"12", "34", "....", undecided},
    {"12", "34", "+...", undecided},
    {"12", "34", "++..", undecided},
    {"12", "34", "++-.", lost},
    {"12", "34", "++--", lost},
    {"12", "34", "+++-", lost},
    {"12", "34", "++++", won},
    {"12", "23", "...", undecided},
    {"12", "23", ".-.", lost},
    {"12", "23", "++.", undecided},
    {"12", "23", "++-", lost},
    {"12", "23", "+++", won},
    {"12", "12", "..", undecided},
    {"12", "12", "+.", undecided},
    {"12", "12", "+-", lost},
    {"12", "12", "-.", lost},
    {"12", "12", "--", lost},
    {"123", "234", "....", undecided},
    {"123", "234", ".-..", undecided},
    {"123", "234", ".--.", lost},
    {"123", "234", ".++.", won},
    {"123", "234", "++..", undecided},
    {"123", "234", "++-.", undecided},
    {"123", "234", "++--", lost},
    {"123", "234", "++-+", won},
};

// An electorate tells only whether a vote is won. It is lost when the missing answers cannot help.
Result result_of(const Electorate& electorate, std::string_view answers) {
  Votes given(answers.size()), at_best(answers.size());
  for (std::size_t place = 0; place < answers.size(); ++place) {
    if (answers[place] == '+') given.grant(place, any_folder);
    if (answers[place] == '-') given.refuse(place);
    if (answers[place] != '-') at_best.grant(place, any_folder);
  }
  if (electorate.elects(given)) return won;
  return electorate.elects(at_best) ? undecided : lost;
}

TEST_CASE("two majorities commit what etcd's table says") {
  for (const CommitRow& row : commit_rows) {
    CAPTURE(&row - commit_rows);
    const auto match = [&](std::size_t place, FolderId) { return row.matches.at(place); };
    CHECK(joint_of(row.first, row.second).reached(match) == row.committed);
    if (row.second.empty()) continue;
    CHECK(joint_of(row.second, row.first).reached(match) == row.committed);
  }
}

TEST_CASE("two majorities elect as etcd's table says") {
  for (const VoteRow& row : vote_rows) {
    CAPTURE(&row - vote_rows);
    CHECK(result_of(joint_of(row.first, row.second), row.answers) == row.result);
    if (row.second.empty()) continue;
    CHECK(result_of(joint_of(row.second, row.first), row.answers) == row.result);
  }
}

TEST_CASE("without voters nobody is elected, unlike in etcd's table") {
  CHECK(result_of(joint_of("", ""), "+") == lost);
  CHECK(result_of(joint_of("", "1"), "+") == lost);
}

}  // namespace joint_tables
}  // namespace
