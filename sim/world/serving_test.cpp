#include "sim/world/serving.hpp"

#include <doctest/doctest.h>

#include <algorithm>
#include <cmath>
#include <string>

#include "sim/world/runs_for_tests.hpp"

namespace lockstep::sim {
namespace {

Outcome run_with_faults(const std::string& protocol, const std::string& faults,
                        Overrides more = {}) {
  more.insert(more.begin(), {{"protocol", protocol}, {"duration", "10 s"}});
  if (protocol == "advanced_bully") more.emplace_back("config.profile", "lan");
  return outcome_of_story(R"("faults": [)" + faults + "]", more);
}

bool violates_recovery(const Outcome& outcome) {
  return std::ranges::count(outcome.violations, "recovery", &Violation::rule) == 1;
}

Instant ms_in(std::int64_t ms) { return Instant() + milliseconds(ms); }

TEST_CASE("the first outage counts only towards the total, and an open one up to the end") {
  Outages outages;
  CHECK(outages.total(ms_in(50)) == milliseconds(50));
  CHECK(!outages.longest(ms_in(50)));
  outages.note(ms_in(100), true);
  outages.note(ms_in(200), false);
  outages.note(ms_in(210), false);
  outages.note(ms_in(230), true);
  CHECK(outages.longest(ms_in(300)) == milliseconds(30));
  outages.note(ms_in(400), false);
  CHECK(outages.longest(ms_in(410)) == milliseconds(30));
  CHECK(outages.longest(ms_in(1000)) == milliseconds(600));
  CHECK(outages.total(ms_in(1000)) == milliseconds(730));
}

TEST_CASE("a planned outage counts as soon as a failure prolongs it") {
  Outages outages;
  outages.note(ms_in(0), true);
  outages.note(ms_in(100), false, true);
  outages.note(ms_in(110), true);
  CHECK(!outages.longest(ms_in(200)));
  outages.note(ms_in(200), false, true);
  outages.note(ms_in(205), false, false);
  outages.note(ms_in(206), false, true);
  outages.note(ms_in(500), true);
  CHECK(outages.longest(ms_in(600)) == milliseconds(300));
}

TEST_CASE("a cluster that loses its quorum permanently has not recovered") {
  for (const char* protocol : {"raft", "lamport", "advanced_bully", "groups", "one_leader"}) {
    CAPTURE(protocol);
    const Outcome outcome = run_with_faults(protocol, R"({"at": "4 s", "crash": ["n1", "n2"]})",
                                            {{"expect.recovers_within", "3 s"}});
    const bool needs_quorum = protocol == std::string_view("advanced_bully");
    CHECK((needs_quorum ? outcome.verdict == RunVerdict::undecided : violates_recovery(outcome)));
    CHECK(std::isnan(outcome.figure("recovery_ms")));
    CHECK(outcome.figure("failover_ms") == 6000);
    CHECK(outcome.is_lower_bound("failover_ms"));
    CHECK(outcome.is_lower_bound("leaderless_ms"));
  }
}

TEST_CASE("a cluster that serves on for a moment after the last fault has not recovered") {
  const std::string silence =
      R"({"at": "4 s", "traitor": {"who": ["n1", "n2"], "does": [{"silent": {}}]}})";
  const Overrides four{{"nodes", "4"}, {"expect.recovers_within", "2 s"}};
  const Outcome outcome = run_with_faults("advanced_bully", silence, four);
  CHECK(violates_recovery(outcome));
  CHECK(std::isnan(outcome.figure("recovery_ms")));
  CHECK(outcome.figure("longest_vacancy_ms") > 4000);
  CHECK(outcome.is_lower_bound("longest_vacancy_ms"));

  const Overrides patient{{"nodes", "4"}, {"expect.recovers_within", "8 s"}};
  CHECK(run_with_faults("advanced_bully", silence, patient).verdict == RunVerdict::undecided);
}

TEST_CASE("recovery includes the failover that a fault causes later") {
  const std::string silence =
      R"({"at": "4 s", "traitor": {"who": "coordinator", "does": [{"silent": {}}]}})";
  const Outcome outcome = run_with_faults("advanced_bully", silence, {{"nodes", "4"}});
  REQUIRE(outcome.figure("coordinator_changes") == 1);
  CHECK(outcome.figure("recovery_ms") >= outcome.figure("last_coordinator_ms") - 4000);
  CHECK(outcome.figure("recovery_ms") > 1000);
}

TEST_CASE("a vacancy begins when the lease ends or the leader stops running") {
  const auto after = [](const char* fault) {
    return run_with_faults("advanced_bully", fault, {{"nodes", "4"}});
  };
  const Outcome cut = after(R"({"at": "4 s", "isolate": "coordinator"})");
  CHECK(cut.figure("longest_vacancy_ms") < 100);
  CHECK(cut.figure("failover_ms") > 1000);
  CHECK(after(R"({"at": "4 s", "pause": "coordinator"})").figure("longest_vacancy_ms") > 1000);
  const Outcome late = after(R"({"at": "9500 ms", "isolate": "coordinator"})");
  CHECK(late.figure("longest_vacancy_ms") == 500);
  CHECK(late.is_lower_bound("longest_vacancy_ms"));
}

TEST_CASE("a failover counts from the cut or the pause, and needs an election") {
  for (const char* fault :
       {R"({"at": "4 s", "isolate": "leader"})", R"({"at": "4 s", "pause": "leader"})"}) {
    const Outcome outcome = run_with_faults("raft", fault);
    CHECK(outcome.figure("failover_ms") ==
          doctest::Approx(outcome.figure("stable_leader_ms") - 4000));
    CHECK(outcome.lower_bounds.empty());
  }
  const Outcome brief =
      run_with_faults("raft", R"({"at": "4 s", "pause": "leader", "for": "20 ms"})");
  CHECK(std::isnan(brief.figure("failover_ms")));
  CHECK(brief.figure("leaderless_ms") == doctest::Approx(brief.figure("first_leader_ms") + 20));
  CHECK(std::isnan(run_with_faults("groups", "").figure("failover_ms")));
}

TEST_CASE("a lower bound satisfies lower limits only") {
  const auto verdict_of = [](const char* limit) {
    return run_with_faults("raft", R"({"at": "9 s", "pause": "all"})",
                           {{"expect.figures.failover_ms", limit}})
        .verdict;
  };
  for (const char* limit : {"< 1000 s", "<= 1 s", "1 s", "0..9 s", "none", "!= 2 s", "> 1 s"})
    CHECK(verdict_of(limit) == RunVerdict::violated);
  for (const char* limit : {">= 1 s", "> 900 ms", "!= none", "!= 0"})
    CHECK(verdict_of(limit) == RunVerdict::pass);
}

TEST_CASE("an instant that never came has no value") {
  const Outcome paused = run_with_faults("raft", R"({"at": "4 s", "pause": "all"})");
  CHECK(std::isnan(paused.figure("stable_leader_at_ms")));
  const Outcome alone = run_with_faults("advanced_bully", "", {{"down", R"(["n1", "n2"])"}});
  CHECK(std::isnan(alone.figure("last_coordinator_at_ms")));
  CHECK(alone.figure("longest_vacancy_ms") == 10'000);
  CHECK(alone.is_lower_bound("longest_vacancy_ms"));
  CHECK(std::isnan(run_with_faults("lamport", "").figure("longest_wait_ms")));
}

TEST_CASE("the waits of the message log count also where streams are named after folders") {
  const Overrides named{
      {"workload.clients", "2"}, {"config.mode", "multicast"}, {"config.members", "3"}};
  const Outcome healed =
      run_with_faults("lamport", R"({"at": "3 s", "pause": "n3", "for": "2 s"})", named);
  CHECK(healed.figure("longest_wait_ms") == doctest::Approx(2000).epsilon(0.2));
  CHECK_FALSE(healed.is_lower_bound("longest_wait_ms"));
  const Outcome dead = run_with_faults("lamport", R"({"at": "5 s", "crash": "n3"})", named);
  CHECK(dead.figure("longest_wait_ms") > 4000);
  CHECK(dead.is_lower_bound("longest_wait_ms"));
}

TEST_CASE("waits that are open at the end count") {
  const Overrides load{{"workload", R"({"clients": 2, "rate": "50 /s", "window": "8 s"})"}};
  const Outcome dead = run_with_faults("raft", R"({"at": "5 s", "crash": "all"})", load);
  CHECK(dead.figure("availability") == doctest::Approx(0.5).epsilon(0.03));
  CHECK(dead.figure("success_share") == doctest::Approx(0.5).epsilon(0.05));
  CHECK(dead.figure("latency_max_ms") > 4800);
  for (const char* name : {"latency_p90_ms", "latency_max_ms", "window_latency_mean_ms"})
    CHECK(dead.is_lower_bound(name));
  CHECK(dead.figure("window_operations_not_ok") > 100);
  CHECK(run_with_faults("raft", "", load).lower_bounds.empty());

  const Overrides multicast{{"workload.clients", "2"}, {"config.mode", "multicast"}};
  const Outcome log = run_with_faults("lamport", R"({"at": "5 s", "crash": "n3"})", multicast);
  CHECK(log.figure("longest_wait_ms") > 4000);
  CHECK(log.is_lower_bound("longest_wait_ms"));

  const Overrides disks{{"workload.clients", "2"}, {"disk.bandwidth", "800 Mbps"}};
  const Outcome stalled = run_with_faults("raft", R"({"at": "2 s", "stall_disk": "n3"})", disks);
  CHECK(stalled.figure("disk_wait_ms") > 100);
  CHECK(stalled.is_lower_bound("disk_wait_ms"));
}

TEST_CASE("an earlier outage does not hide the one in which the run ends") {
  const Overrides patient{{"workload", R"({"clients": 2, "think": "50 ms", "timeout": "10 s"})"}};
  const Outcome outcome = run_with_faults(
      "raft", R"({"at": "1 s", "pause": "all", "for": "4 s"}, {"at": "9 s", "crash": "all"})",
      patient);
  CHECK(outcome.figure("availability") == doctest::Approx(0.9).epsilon(0.01));
  CHECK(outcome.is_lower_bound("latency_max_ms"));
}

TEST_CASE("a cluster that serves only some operations or some keys has not recovered") {
  const Overrides load{{"workload", R"({"clients": 4, "rate": "40 /s", "timeout": "1 s"})"},
                       {"expect.recovers_within", "3 s"}};
  const Outcome full = run_with_faults("raft", R"({"at": "3 s", "full_disk": "all"})", load);
  CHECK(full.verdict != RunVerdict::pass);
  CHECK(std::isnan(full.figure("recovery_ms")));
  CHECK(full.is_lower_bound("latency_max_ms"));

  Overrides halves = load;
  halves.emplace_back("nodes", "6");
  halves.emplace_back("config",
                      R"({"map_members": ["n1", "n2", "n3"], "shards": {"": "g1", "k5": "g2"},
      "groups": {"g1": {"members": ["n1", "n2", "n3"]}, "g2": {"members": ["n4", "n5", "n6"]}}})");
  for (const char* fault : {R"({"at": "2 s", "partition": ["n4..n6", "rest"]})",
                            R"({"at": "2 s", "crash": ["n4", "n5", "n6"]})"}) {
    const Outcome half = run_with_faults("groups", fault, halves);
    CHECK(half.verdict != RunVerdict::pass);
    CHECK(std::isnan(half.figure("recovery_ms")));
  }
}

TEST_CASE("the loss of every message is an outage") {
  for (const char* protocol : {"raft", "bully", "lamport", "advanced_bully", "flood"}) {
    CAPTURE(protocol);
    const Outcome outcome = run_with_faults(protocol, R"({"at": "9 s", "lose": "1/1"})",
                                            {{"expect.recovers_within", "3 s"}});
    CHECK(outcome.verdict == RunVerdict::undecided);
    CHECK(std::isnan(outcome.figure("recovery_ms")));
  }
}

TEST_CASE("a leader without its quorum is not stable") {
  const Outcome outcome = run_with_faults("lamport", R"({"at": "1 s", "crash": ["n1", "n2"]})",
                                          {{"until.leader_stable_for", "2 s"}});
  CHECK(outcome.ended == ms_in(10'000));
}

TEST_CASE("a deadline for each fault is not met by a cluster that ends without a majority") {
  const Overrides each{{"expect.recovers_each_within", "2 s"}};
  CHECK(run_with_faults("raft", R"({"at": "4 s", "crash": "all"})", each).verdict ==
        RunVerdict::undecided);
  CHECK(run_with_faults("bully", R"({"at": "4 s", "crash": ["n2", "n3"]})", each).verdict ==
        RunVerdict::pass);
}

TEST_CASE("a follower that cannot send still follows its coordinator") {
  const Overrides deadline{{"expect.recovers_within", "3 s"}};
  const char* const mute = R"({"at": "2 s", "cut": {"from": "n1", "to": "rest"}})";
  CHECK(run_with_faults("bully", mute, deadline).verdict == RunVerdict::pass);
}

}  // namespace
}  // namespace lockstep::sim
