#include "sim/world/stalls.hpp"

#include <doctest/doctest.h>

#include <algorithm>
#include <utility>

#include "core/base/random.hpp"

namespace lockstep::sim {
namespace {

using StallResult = HistoryOperation::Outcome;

Instant at_ms(std::int64_t count) { return Instant() + milliseconds(count); }

HistoryOperation timed_operation(const char* verb, std::int64_t from, std::int64_t until,
                                 bool succeeds) {
  HistoryOperation operation;
  operation.verb = verb;
  operation.invoked = at_ms(from);
  operation.returned = at_ms(until);
  operation.outcome = succeeds ? StallResult::ok : StallResult::unknown;
  operation.reason = succeeds ? "" : "timed_out";
  return operation;
}

// A read and a write every 100 ms for 20 s. A write fails after `takes` ms where `fails` says so.
std::vector<HistoryOperation> reads_and_writes(const auto& fails, std::int64_t takes = 90) {
  std::vector<HistoryOperation> history;
  for (std::int64_t at = 0; at < 20'000; at += 100) {
    history.push_back(timed_operation("get", at, at + 2, true));
    history.push_back(timed_operation("put", at, at + (fails(at) ? takes : 2), !fails(at)));
  }
  return history;
}

std::string stall_verdict(const std::vector<HistoryOperation>& history,
                          FinalConditions conditions = {}, bool has_deadline = true) {
  Scenario scenario;
  scenario.duration = seconds(20);
  if (has_deadline) scenario.expect.recovers_within = seconds(1);
  conditions.ended = at_ms(20'000);
  Outcome outcome;
  judge_stalls(scenario, history, conditions, outcome.violations, outcome);
  if (!outcome.violations.empty()) return "violated";
  if (outcome.verdict == RunVerdict::undecided) return "undecided";
  return outcome.checks.warnings().empty() ? "pass" : "warning";
}

TEST_CASE("a kind of operation that stops succeeding violates recovery") {
  const auto from_five_seconds = [](std::int64_t at) { return at >= 5'000; };
  CHECK(stall_verdict(reads_and_writes([](std::int64_t) { return false; })) == "pass");
  CHECK(stall_verdict(reads_and_writes(from_five_seconds)) == "violated");
  CHECK(stall_verdict(reads_and_writes(from_five_seconds, 1)) == "violated");
  CHECK(stall_verdict(reads_and_writes(from_five_seconds), {}, false) == "warning");
  CHECK(stall_verdict(reads_and_writes([](std::int64_t at) { return at / 4'000 == 1; })) ==
        "violated");
  CHECK(stall_verdict(reads_and_writes([](std::int64_t at) { return at % 500 != 0; })) == "pass");
}

TEST_CASE("a kind that never succeeds is undecided without faults") {
  const auto history = reads_and_writes([](std::int64_t) { return true; });
  CHECK(stall_verdict(history) == "undecided");
  CHECK(stall_verdict(history, {at_ms(1), {}}) == "violated");
}

TEST_CASE("a stall that faults or retries can explain is at most a warning") {
  const auto history = reads_and_writes([](std::int64_t at) { return at / 4'000 == 1; });
  CHECK(stall_verdict(history, {at_ms(7'500), {}}) == "pass");
  CHECK(stall_verdict(history, {{}, {}, at_ms(19'000)}) == "warning");
  CHECK(stall_verdict(history, {{}, {}, {}, true}) == "warning");
  CHECK(stall_verdict(history, {{}, {}, {}, false, true}) == "warning");
}

TEST_CASE("a rare kind that fails as often as the others is no violation") {
  std::vector<HistoryOperation> history;
  for (std::int64_t at = 0; at < 20'000; at += 100) {
    history.push_back(timed_operation("get", at, at + 90, at % 300 == 0));
    if (at % 4'000 == 0) history.push_back(timed_operation("cas", at, at + 1'000, at == 0));
  }
  CHECK(stall_verdict(history) == "warning");
}

TEST_CASE("operations that fail without a fault get a remark") {
  const auto kinds_of = [](const std::vector<HistoryOperation>& history, Instant calm_since = {}) {
    Scenario scenario;
    scenario.duration = seconds(20);
    scenario.workload.attempt_timeout = milliseconds(50);
    Outcome outcome;
    judge_stalls(scenario, history, {calm_since, at_ms(20'000)}, outcome.violations, outcome);
    CHECK(outcome.violations.empty());
    std::string kinds;
    for (const auto& [key, entry] : outcome.remarks.entries()) kinds += key.first;
    return kinds;
  };
  const auto some = [](std::int64_t at) { return at % 500 == 100; };
  CHECK(kinds_of(reads_and_writes([](std::int64_t) { return false; })).empty());
  CHECK(kinds_of(reads_and_writes(some)) == "timed_out_operations");
  CHECK(kinds_of(reads_and_writes(some), at_ms(1)).empty());
  CHECK(kinds_of(reads_and_writes(some, 1)).empty());
  std::vector<HistoryOperation> refused;
  for (std::int64_t at = 0; at < 20'000; at += 100)
    refused.push_back(timed_operation("add", at, at + 1, at % 800 == 0));
  CHECK(kinds_of(refused) == "mostly_failed_operations");
}

// Looks at every millisecond, and counts those in which a client waits since the last success.
std::vector<std::pair<std::string, std::int64_t>> stalls_by_counting(
    const std::vector<HistoryOperation>& history, std::int64_t since, std::int64_t end,
    std::int64_t limit) {
  std::vector<std::pair<std::string, std::int64_t>> stalls;
  for (const std::string verb : {"", "get", "put"}) {
    std::int64_t waited = 0;
    for (std::int64_t now = since; now <= end; ++now) {
      bool succeeds = false, waits = false;
      for (const HistoryOperation& one : history) {
        if (!verb.empty() && one.verb != verb) continue;
        const bool is_open = one.outcome == StallResult::unknown && one.reason.empty();
        succeeds = succeeds || (one.outcome == StallResult::ok && one.returned == at_ms(now));
        waits = waits || (one.invoked >= at_ms(since) && one.invoked <= at_ms(now) &&
                          (is_open || one.returned > at_ms(now)));
      }
      if (succeeds || now == end) {
        if (waited > limit) stalls.emplace_back(verb, waited);
        waited = 0;
      }
      waited += waits ? 1 : 0;
    }
  }
  return stalls;
}

TEST_CASE("stalls agree with a count of every millisecond") {
  Random random(7);
  const auto below = [&](std::uint64_t bound) {
    return static_cast<std::int64_t>(random.below(bound));
  };
  Scenario scenario;
  scenario.nodes = 10;  // so that no run of failures counts from its first to its last
  std::size_t found = 0;
  for (int trial = 0; trial < 2'000; ++trial) {
    std::vector<HistoryOperation> history;
    for (std::int64_t at = below(6); at < 40; at += 2 + below(6)) {
      history.push_back(timed_operation(below(2) == 0 ? "get" : "put", at,
                                        std::min<std::int64_t>(at + below(12), 40), below(2) == 0));
      if (below(10) == 0) history.back().reason.clear();
    }
    const std::int64_t since = below(10), limit = 1 + below(10);
    std::vector<std::pair<std::string, std::int64_t>> stalls;
    for (const Stall& one :
         find_stalls(scenario, history, at_ms(since), at_ms(40), milliseconds(limit)))
      stalls.emplace_back(one.verb, one.length.ns() / 1'000'000);
    CAPTURE(trial);
    REQUIRE(stalls == stalls_by_counting(history, since, 40, limit));
    found += stalls.size();
  }
  CHECK(found > 1'000);
}

}  // namespace
}  // namespace lockstep::sim
