// Tests the Raft check with wrong notices, and against a twin that keeps every log of every moment.
#include <doctest/doctest.h>
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "core/base/random.hpp"
#include "sim/hosted/administration/removed_nodes.hpp"
#include "sim/hosted/checks/standard_checks.hpp"

namespace lockstep::hosted::raft_test {
namespace {

using Rules = std::set<std::string>;

const Description& raft_description() {
  static const Description description = [] {
    Description made{"raft_test"};
    add_standard_check(made, JsonTree::parse(R"({"check":"raft"})").value(), {});
    return made;
  }();
  return description;
}

Effects notifying(const std::string& notice) { return {Notify<Payload>{request_of(notice)}}; }

Rules show(NoticeChecker& checker, int node, const std::string& notice) {
  const NodeId id(static_cast<std::uint32_t>(node));
  std::vector<sim::Violation> found;
  notice == "crash" ? checker.crashed(id) : checker.stepped({}, id, notifying(notice), found);
  Rules rules;
  for (const sim::Violation& violation : found) rules.insert(violation.rule.substr(5));
  return rules;
}

using Log = std::vector<std::pair<int, int>>;  // terms and values, from index 1

// A notice, with the node's whole log after it.
struct Fact {
  std::string type;
  int node = 0, index = 0, term = 0, other = 0;  // `other` is a value, a node or a next index
  int start = 0;
  Log log = {};

  [[nodiscard]] std::string notice() const {
    if (type == "crash") return type;
    return fmt::format(R"({0} {{"index":{1},"match":{1},"term":{2},"value":{3},"candidate":{3},)"
                       R"("next":{3},"follower":1}})",
                       type, index, term, other);
  }
  [[nodiscard]] Log prefix(int length) const {
    return {log.begin(), log.begin() + std::min<std::ptrdiff_t>(length, std::ssize(log))};
  }
};

bool begins_with(const Log& log, const Log& prefix) {
  return log.size() >= prefix.size() && std::equal(prefix.begin(), prefix.end(), log.begin());
}

class Twin {
 public:
  [[nodiscard]] Fact completed(Fact fact) const {
    for (const Fact& x : facts) {
      if (x.node != fact.node) continue;
      fact.log = x.type == "crash" ? Log() : x.log;
      fact.start = x.start + (x.type == "crash" ? 1 : 0);
    }
    if (fact.type == "truncated") fact.log = fact.prefix(fact.index - 1);
    if (fact.type != "appended") return fact;
    fact.index = std::min(fact.index, static_cast<int>(fact.log.size()) + 1);
    Log longer = fact.prefix(fact.index - 1);
    longer.emplace_back(fact.term, fact.other);
    if (!begins_with(fact.log, longer)) fact.log = longer;
    return fact;
  }

  [[nodiscard]] Rules violated(const Fact& now) const {
    Rules rules;
    for (const Fact& x : facts) {
      compare_nodes(now, x, rules);
      if (x.node == now.node && x.start == now.start) compare_moments(now, x, rules);
    }
    const auto add = [&](const char* rule, bool holds) { note(rules, rule, holds); };
    add("next index", now.type != "progress" || now.other > now.index);
    if (now.type == "applied") add("apply order", now.index <= highest(now, "committed"));
    if (now.type == "committed") add("commit within log", now.index <= std::ssize(now.log));
    const Fact* election = latest_election(now.node);
    if (election == nullptr || election->term != now.term) return rules;
    if (now.type == "committed" && now.index > highest(now, "committed") &&
        now.index <= std::ssize(now.log))
      add("commit own term", now.prefix(now.index).back().first == now.term);
    if (now.type != "committed" && now.type != "progress" && now.type != "elected") return rules;
    const Fact* previous = election;
    for (const Fact* x = election; x != facts.data() + facts.size(); ++x) {
      if (x->node != now.node) continue;
      add("leader append only", begins_with(x->log, std::exchange(previous, x)->log));
    }
    return rules;
  }

  std::vector<Fact> facts;

 private:
  static void note(Rules& rules, const char* rule, bool holds) {
    if (!holds) rules.insert(rule);
  }
  [[nodiscard]] int highest(const Fact& now, const std::string& type) const {
    int index = 0;
    for (const Fact& x : facts) {
      if (x.node == now.node && x.start == now.start && x.type == type)
        index = std::max(index, x.index);
    }
    return index;
  }
  // The first notice of the node's latest election since its start.
  [[nodiscard]] const Fact* latest_election(int node) const {
    const Fact* found = nullptr;
    for (const Fact& x : facts) {
      if (x.node != node) continue;
      if (x.type == "crash") found = nullptr;
      if (x.type == "elected" && (found == nullptr || found->term != x.term)) found = &x;
    }
    return found;
  }

  static void compare_nodes(const Fact& now, const Fact& x, Rules& rules) {
    const auto both = [&](const char* type) { return now.type == type && x.type == type; };
    const auto agree = [&] {
      const Log first = now.prefix(now.index);
      const Log second = x.prefix(x.index);
      return begins_with(first, second) || begins_with(second, first);
    };
    note(rules, "election safety", !both("elected") || x.term != now.term || x.node == now.node);
    note(rules, "single vote",
         !both("voted") || x.term != now.term || x.node != now.node || x.other == now.other);
    note(rules, "commit agreement", !both("committed") || agree());
    note(rules, "state machine safety", !both("applied") || agree());
    if (now.type != "appended" || std::ssize(x.log) < now.index) return;
    const Log theirs = x.prefix(now.index);
    note(rules, "log matching", theirs.back().first != now.term || begins_with(now.log, theirs));
  }

  static void compare_moments(const Fact& now, const Fact& x, Rules& rules) {
    const auto falls = [&](const char* type) {
      return now.type == type && x.type == type && now.index < x.index;
    };
    note(rules, "commit monotonic", !falls("committed"));
    note(rules, "apply order", !falls("applied"));
    note(rules, "match index", !falls("progress") || x.term != now.term);
    note(rules, "committed entry kept",
         x.type != "committed" || begins_with(now.log, x.prefix(x.index)));
  }
};

// Leader completeness: the latest leader of each node has all that was committed in earlier terms.
bool leaders_are_complete(const std::vector<Fact>& facts) {
  std::map<int, const Fact*> leaders;
  std::map<int, Log> logs;
  for (const Fact& x : facts) {
    logs[x.node] = x.log;
    if (x.type == "crash") leaders.erase(x.node);
    if (x.type == "elected" && (!leaders.contains(x.node) || leaders[x.node]->term != x.term))
      leaders[x.node] = &x;
  }
  const Fact& now = facts.back();
  Log known;
  for (const Fact& x : facts) {
    if (x.type != "committed") continue;
    for (int index = static_cast<int>(known.size()) + 1; index <= x.index; ++index) {
      if (index > std::ssize(x.log)) break;
      known = x.prefix(index);
      for (const auto& [node, election] : leaders) {
        const bool is_checked_now = &x == &now || election == &now;
        if (is_checked_now && election->term > std::max(x.term, known.back().first) &&
            !begins_with(logs[node], known))
          return false;
      }
    }
  }
  return true;
}

TEST_CASE("raft check: agrees with its definition") {
  const std::vector<std::string> types{"appended",  "appended", "appended",  "appended",
                                       "elected",   "voted",    "truncated", "committed",
                                       "committed", "applied",  "progress",  "crash"};
  Rules seen;
  Random random(1);
  const auto up_to = [&](std::uint64_t most) { return 1 + static_cast<int>(random.below(most)); };
  for (int run = 0; run < 200; ++run) {
    NoticeChecker checker(raft_description(), 3);
    Twin twin;
    // The check then knows that the nodes report their logs and commit indexes.
    for (const Fact& fact : {Fact{"appended", 3, 1, 1, 1}, Fact{"committed", 3}}) {
      REQUIRE(show(checker, 3, fact.notice()).empty());
      twin.facts.push_back(twin.completed(fact));
    }
    for (int step = 0; step < 60; ++step) {
      Fact fact{random.pick(types), up_to(3), up_to(3), up_to(3), up_to(2)};
      if (run % 2 == 0) fact.node = 1;  // some rules need a long history of one node
      if (fact.type == "progress") {
        fact.term = 1 + (step / 20);  // a node's term never falls
        fact.other = up_to(4);
      }
      fact = twin.completed(fact);
      if (fact.type == "applied" && fact.index > std::ssize(fact.log)) continue;
      NoticeChecker next = checker;
      Rules found = show(next, fact.node, fact.notice());
      Rules expected = twin.violated(fact);
      twin.facts.push_back(fact);
      if (expected.contains("commit agreement")) {  // it is then unclear what is committed
        found.erase("leader completeness");
      } else if (!leaders_are_complete(twin.facts)) {
        expected.insert("leader completeness");
      }
      REQUIRE_MESSAGE(
          fmt::format("{}", fmt::join(found, ", ")) == fmt::format("{}", fmt::join(expected, ", ")),
          fmt::format("run {}, step {}: {}", run, step, fact.notice()));
      seen.insert(found.begin(), found.end());
      found.empty() ? void(checker = next) : twin.facts.pop_back();
    }
  }
  for (const std::string& rule : raft_description().checks->all[0].safety)
    CHECK_MESSAGE(seen.contains(rule.substr(5)), rule);
}

TEST_CASE("raft check: snapshots stand for committed entries") {
  NoticeChecker checker(raft_description(), 3);
  for (const char* notice : {R"(appended {"index":1,"term":1})", R"(appended {"index":2,"term":1})",
                             R"(committed {"index":2,"term":1})"})
    REQUIRE(show(checker, 1, notice).empty());
  CHECK(show(checker, 2, R"(snapshot_installed {"index":2,"term":1})").empty());
  CHECK(show(checker, 2, R"(applied {"index":2})").empty());
  CHECK(show(checker, 2, R"(elected {"term":2})").empty());
  CHECK(show(checker, 2, R"(appended {"index":4,"term":2})") == Rules{"log matching"});
  CHECK(show(checker, 3, R"(snapshot_installed {"index":1,"term":1})").empty());
  CHECK(show(checker, 3, R"(elected {"term":3})") == Rules{"leader completeness"});
  CHECK(show(checker, 1, R"(snapshot_installed {"index":1,"term":1})").empty());
  CHECK(show(checker, 1, R"(snapshot_installed {"index":2,"term":2})") ==
        Rules{"commit agreement", "committed entry kept"});
}

TEST_CASE("raft check: a change of members excuses counting and a lower match index") {
  NoticeChecker checker(raft_description(), 3);
  for (const char* notice :
       {R"(appended {"index":1,"term":1})", R"(elected {"term":2})",
        R"(progress {"term":2,"follower":2,"next":2,"match":1})",
        R"(members_changed {"index":0,"voters":[1]})", R"(committed {"index":1,"term":2})",
        R"(progress {"term":2,"follower":2,"next":2,"match":0})"})
    CHECK(show(checker, 1, notice).empty());
}

TEST_CASE("raft check: refuses malformed notices") {
  NoticeChecker checker(raft_description(), 3);
  for (const char* notice :
       {"elected {}", R"(committed {"index":"1","term":1})", R"(members_changed {"voters":[4]})",
        R"(members_changed {"voters":3})", R"(voted {"term":1,"candidate":"n1"})"})
    CHECK_THROWS_AS(show(checker, 1, notice), MachineFailed);
}

TEST_CASE("removed nodes: a node is needed until all voters have committed its removal") {
  RemovedNodes nodes;
  const auto needed_after = [&](std::uint32_t node, const std::string& notice) {
    nodes.stepped(NodeId(node), 3, notifying(notice));
    return nodes.needed().size();
  };
  CHECK(nodes.needed().empty());
  for (std::uint32_t node = 1; node <= 3; ++node)
    CHECK(needed_after(node, R"(members_changed {"index":0,"voters":[1,2,3]})") == 3);
  CHECK(needed_after(1, R"(members_changed {"index":5,"voters":[1,2]})") == 3);
  CHECK(needed_after(1, R"(committed {"index":5})") == 3);
  CHECK(needed_after(2, R"(members_changed {"index":5,"voters":[1,2]})") == 2);
  CHECK(needed_after(2, R"(members_changed {"index":6,"voters":[2,3],"outgoing":[1,2]})") == 3);
}

}  // namespace
}  // namespace lockstep::hosted::raft_test
