#include "sim/program/results/sweep/judged.hpp"

#include <doctest/doctest.h>

#include "sim/world/runs_for_tests.hpp"

namespace lockstep::sim {
namespace {

std::string sweep_claiming(const std::string& claim) {
  return R"("sweep": {"nodes": [3, 5]}, "expect": {"sweep": [{)" + claim + "}]}";
}

JudgedSweep of_four_runs(const std::string& claim) {
  return judge_sweep(story_with(sweep_claiming(claim)),
                     "run,point,nodes,broke,recovery_ms,saw_split_vote\n"
                     "0,0,3,,100,0\n"
                     "1,0,3,expected recovery,300,0\n"
                     "2,1,5,,50,1\n"
                     "3,1,5,log matching; recovery,,0\n");
}

TEST_CASE("a claim about a sweep holds at each point, and runs without the figure spoil a mean") {
  const JudgedSweep mean = of_four_runs(R"("mean": "recovery_ms", "is": "<= 0.2 s")");
  CHECK(mean.table ==
        "claim,point,value,holds\n"
        "mean of recovery_ms is <= 0.2 s,0,200,true\n"
        "mean of recovery_ms is <= 0.2 s,1,,false\n");
  CHECK(says(mean.broken.at(0), "at nodes = 5: 1 of 2 runs do not have this metric"));
}

TEST_CASE("quantiles, shares and witnesses, of chosen points or of all together") {
  for (const auto& [claim, holds] :
       {std::pair{R"("p75": "recovery_ms", "is": 250, "where": {"nodes": 3})", true},
        {R"("max": "recovery_ms", "is": "< 300", "where": {"nodes": [3]})", false},
        {R"("share": "recovery_ms <= 100", "is": "50 %")", true},
        {R"("share": "recovery", "is": 0.25, "pooled": true)", true},
        {R"("share": "recovery", "is": 0.25)", false},
        {R"("sometimes": ["split_vote", "recovery_ms = none"])", true},
        {R"("sometimes": ["split_vote"], "pooled": false)", false}}) {
    const std::string said = claim;
    CHECK_MESSAGE(of_four_runs(said).broken.empty() == holds, said);
  }
}

JudgedSweep of_open_runs(const std::string& claim) {
  return judge_sweep(story_with(sweep_claiming(claim)),
                     "run,point,nodes,broke,lower_bounds,checks_judged,recovery_ms,bytes_sent\n"
                     "0,0,3,,,recovery,100,1\n"
                     "1,0,3,,,,200,1\n"
                     "2,0,3,,recovery_ms,,300,1\n"
                     "3,1,5,,,,100,1\n"
                     "4,1,5,,,,,\n");
}

TEST_CASE("a claim about lower bounds holds only if it holds whatever the true values are") {
  for (const auto& [claim, holds] : {std::pair{R"("mean": "recovery_ms", "is": "<= 1 s")", false},
                                     {R"("mean": "recovery_ms", "is": "< 1 s")", false},
                                     {R"("mean": "recovery_ms", "is": "100..1000 ms")", false},
                                     {R"("mean": "recovery_ms", "is": "!= 500")", false},
                                     {R"("mean": "recovery_ms", "is": "!= 100")", true},
                                     {R"("mean": "recovery_ms", "is": ">= 200")", true},
                                     {R"("mean": "recovery_ms", "is": "> 200")", false},
                                     {R"("max": "recovery_ms", "is": "<= 1 s")", false},
                                     {R"("median": "recovery_ms", "is": 200)", true},
                                     {R"("mean": "bytes_sent", "is": 1)", true},
                                     {R"("share": "recovery_ms > 500", "is": 0)", false},
                                     {R"("share": "recovery_ms <= 500", "is": 1)", false},
                                     {R"("share": "recovery_ms > 250", "is": "30..40 %")", true}}) {
    const std::string said = claim;
    CHECK_MESSAGE(of_open_runs(said + R"(, "where": {"nodes": 3})").broken.empty() == holds, said);
  }
  CHECK(says(of_open_runs(R"("max": "recovery_ms", "is": "< 1 s")").broken.at(0),
             "it is at least 300 over 3 runs, of which 1 have only a lower bound"));
}

TEST_CASE("a run without a value does not lower the share of a bad result") {
  for (const auto& [claim, holds] :
       {std::pair{R"("share": "recovery_ms > 500", "is": "< 5 %")", false},
        {R"("share": "recovery_ms > 500", "is": "<= 50 %")", true},
        {R"("share": "recovery_ms > 500", "is": "> 0")", false},
        {R"("share": "recovery_ms <= 500", "is": "50 %")", true},
        {R"("share": "bytes_sent < 1", "is": 0)", false},
        {R"("share": "recovery_ms = none", "is": "50 %")", true}}) {
    const std::string said = claim;
    CHECK_MESSAGE(of_open_runs(said + R"(, "where": {"nodes": 5})").broken.empty() == holds, said);
  }
}

TEST_CASE("a claim about a rule that no run of a point checked gets a warning") {
  const JudgedSweep judged = of_open_runs(R"("share": "recovery", "is": 0)");
  REQUIRE(judged.warnings.size() == 1);
  CHECK(says(judged.warnings[0], "at nodes = 5: no run checked 'recovery'"));
  CHECK(of_four_runs(R"("share": "recovery", "is": 0)").warnings.empty());
}

TEST_CASE("a claim of no point or no figure is refused") {
  for (const auto& [claim, flaw] :
       {std::pair{R"("mean": "availability", "is": 1)", "this scenario has no metric"},
        {R"("mean": "recovery_ms", "is": 1, "where": {"nodes": 4})", "not a value of this axis"},
        {R"("p101": "recovery_ms", "is": 1)", "unknown key 'p101'"},
        {R"("share": "split_votes", "is": 1)", "did you mean 'split_vote'?"},
        {R"("mean": "recovery_ms")", "'is' is missing"}})
    CHECK(says(flaw_of_story(sweep_claiming(claim)), flaw));
}

}  // namespace
}  // namespace lockstep::sim
