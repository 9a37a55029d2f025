// How the campaigns' own strategies divide the seeds. The results are invented, so nothing runs.
#include "sim/program/fuzz/strategies.hpp"
#include "sim/hosted/programs/protocol.hpp"

#include <doctest/doctest.h>

#include <map>
#include <string>

#include "sim/program/fuzz/crash_points.hpp"
#include "sim/program/fuzz/scheduler.hpp"
#include "sim/world/registry.hpp"

namespace lockstep::sim {
namespace {

using RunsByKind = std::map<std::string, std::uint64_t>;

CampaignPlan plan_for(const char* protocol, std::vector<std::string> without = {}) {
  CampaignPlan plan;
  plan.protocol = protocol;
  plan.strategies.without = std::move(without);
  return plan;
}

// A walk takes `walk_steps`, and any other run 1000.
RunsByKind divide_seeds(const CampaignPlan& plan, std::uint64_t seeds,
                        std::uint64_t walk_steps = 1000) {
  StrategyScheduler scheduler(all_strategies(plan));
  RunsByKind runs;
  for (std::uint64_t seed = 1; seed <= seeds; ++seed) {
    FinishedRun run{scheduler.next(seed)};
    CHECK(run.recipe.seed == seed);
    run.feedback.steps = run.recipe.method == guided::Recipe::Method::walk ? walk_steps : 1000;
    if (is_for_crash_point(run.recipe))
      run.report = {{"strategy", crash_point_strategy}, {"points", 0}};
    ++runs[scheduler.add(std::move(run))];
  }
  return runs;
}

Json skipped_in(const CampaignPlan& plan) {
  return strategy_report(plan, CampaignResult(plan.protocol)).at("skipped");
}

TEST_CASE("a built-in protocol gets walks in one seed of eight, after the warm-up") {
  CHECK_FALSE(divide_seeds(plan_for("raft"), 128).contains("walks"));
  RunsByKind runs = divide_seeds(plan_for("raft"), 128 + 800);
  CHECK(runs["walks"] == 100);
  CHECK(runs["uneven links"] > 0);
  CHECK(runs["broad"] + runs["uneven links"] == 828);
}

TEST_CASE("walks and dense runs share the spare seeds") {
  RunsByKind runs = divide_seeds(plan_for("two_phase_commit"), 128 + 800);
  CHECK(runs["broad"] == 828);
  CHECK(runs["walks"] > 30);
  CHECK(runs["dense"] + runs["epochs"] > 30);
}

TEST_CASE("walks get a share of the steps, so cheaper walks get more seeds") {
  const CampaignPlan plan = plan_for("two_phase_commit", {"broad"});
  RunsByKind equal = divide_seeds(plan, 128 + 1000), cheap = divide_seeds(plan, 128 + 1000, 200);
  CHECK(equal["broad"] == 0);
  CHECK(equal["walks"] > 450);
  CHECK(equal["walks"] < 580);
  CHECK(cheap["walks"] > 750);
}

TEST_CASE("flags switch strategies off, and the report says so") {
  CampaignPlan plan = plan_for("two_phase_commit", {"dense"});
  CHECK_FALSE(is_guided(plan));
  CHECK(divide_seeds(plan, 200) == RunsByKind{{"broad", 200}});
  CHECK(skipped_in(plan).at("epochs") == "switched off by --without dense");
  CHECK(skipped_in(plan).at("walks") == "--without dense excludes walks");
  CHECK_FALSE(skipped_in(plan).contains(crash_point_strategy));

  plan.strategies = {.without = {}, .only_walks = true};
  CHECK(is_guided(plan));
  CHECK(divide_seeds(plan, 20) == RunsByKind{{"walks", 20}});
  CHECK(skipped_in(plan).at("broad") == "switched off by --walks");
}

TEST_CASE("crash points get every second seed of a server, until all have been tried") {
  add_built_in(programs::programs_protocol());
  CampaignPlan plan = plan_for("programs");
  plan.base = Json{{"protocol", "programs"}};
  CHECK_FALSE(is_guided(plan));
  CHECK(skipped_in(plan).contains(crash_point_strategy));

  const auto all = std::make_shared<CrashPoints>();
  all->points = {{NodeId(1), 1, Instant()}, {NodeId(1), 2, Instant()}};
  all->kinds = {"kill", "crash"};
  plan.crash_points = all;
  CHECK(is_guided(plan));
  CHECK(divide_seeds(plan, 6) == RunsByKind{{"broad", 3}, {crash_point_strategy, 3}});
  CHECK(divide_seeds(plan, 20) == RunsByKind{{"broad", 16}, {crash_point_strategy, 4}});
  plan.strategies.without = {"broad"};
  CHECK(divide_seeds(plan, 4) == RunsByKind{{crash_point_strategy, 4}});
}

}  // namespace
}  // namespace lockstep::sim
