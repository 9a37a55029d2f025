// Whole runs: what an unsafe setting does to each workload is found, and only then.
#include <doctest/doctest.h>

#include <algorithm>
#include <string>

#include "sim/world/runs_for_tests.hpp"

namespace lockstep::sim {
namespace {

const Overrides of_the_store{{"protocol", "store"}};

// Answers are lost, so calls are repeated; and a leader is cut off with a client, and stays one.
Outcome troubled_run(const std::string& mix, const std::string& unsafe) {
  return outcome_of_story(
      R"("network": {"loss": "1/20"},
         "config": {"lease_ttl": "200 ms", "raft": {"check_quorum": false)" +
          unsafe + R"(}},
         "workload": {"clients": 4, "think": "10 ms", "keys": 2,
                      "attempt_timeout": "50 ms", "mix": )" +
          mix + R"(},
         "faults": [{"at": "1 s", "partition": [["leader", "c1"], ["rest"]], "for": "1 s"}])",
      of_the_store);
}

bool broke_in(const Outcome& outcome, const std::string& rule) {
  return std::any_of(outcome.violations.begin(), outcome.violations.end(),
                     [&](const Violation& one) { return one.rule == rule; });
}

TEST_CASE("the store: all workloads run together, and no rule breaks") {
  const Outcome outcome = troubled_run(
      R"({"get": 1, "put": 1, "cas": 1, "delete": 1, "add": 1, "list": 1, "transact": 1, "write": 1,
          "watch": 1, "lock": 1, "revoke": 1, "use": 1})",
      "");
  CHECK(outcome.verdict == RunVerdict::pass);
  for (const char* figure : {"calls_searched", "dependencies", "changes_told"})
    CHECK(outcome.figure(figure) > 0);
  CHECK(std::count(outcome.witnesses.begin(), outcome.witnesses.end(), "stream_resumed") == 1);
}

TEST_CASE("the store: without sessions an append is there twice, and a watcher is told so") {
  const char* const unsafe = R"(, "sessions": false)";
  const Outcome lists = troubled_run(R"({"transact": 1})", unsafe);
  CHECK(broke_in(lists, "list anomaly"));
  CHECK(broke_in(lists, "strict serializability"));
  CHECK(broke_in(troubled_run(R"({"write": 1, "watch": 1})", unsafe), "change from nowhere"));
}

TEST_CASE("the store: a leader that reads without asking anybody is behind the others' revisions") {
  const Outcome outcome = troubled_run(R"({"add": 1, "list": 200})", R"(, "reads": "local")");
  CHECK(broke_in(outcome, "revision goes back"));
}

TEST_CASE("the store: its config has Raft's as a part, and its log names the members") {
  CHECK(says(flaw_of_story(R"("config": {"heartbeat": "9 ms"})", of_the_store), "unknown key"));
  CHECK(
      says(flaw_of_story(R"("config": {"raft": {"named": false}})", of_the_store), "leave it out"));
}

}  // namespace
}  // namespace lockstep::sim
