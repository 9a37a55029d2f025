#include "sim/world/faults/triggers.hpp"

#include <doctest/doctest.h>

#include "sim/world/random_faults/owed.hpp"
#include "sim/world/runs_for_tests.hpp"

namespace lockstep::sim {
namespace {

// n2 stands at 10 ms, leads at 12 ms, and commits at 14 ms.
std::string after_campaign(const std::string& faults) {
  return R"("faults": [{"at": "10 ms", "campaign": "n2"}, )" + faults + "]";
}

std::string strikes_told(const std::string& faults, const Overrides& overrides = {}) {
  std::string told;
  RunOptions options;
  options.listener = [&](TraceLine&& line) {
    const auto* fault = std::get_if<TracedFault>(&line);
    if (fault != nullptr && fault->text != "campaign n2")
      told += (told.empty() ? "" : "; ") + to_text(fault->at) + " " + fault->text;
  };
  (void)outcome_of_story(after_campaign(faults), overrides, options);
  return told;
}

TEST_CASE("a fault strikes at its event, and hits the node of it") {
  for (const auto& [event, told] : {std::pair{"n2 becomes leader", "12 ms crashed n2"},
                                    {"follower becomes candidate", "10 ms crashed n2"},
                                    {"n3 sends vote_granted", "11 ms crashed n3"},
                                    {"candidate receives vote_granted", "12 ms crashed n2"},
                                    {"leader commits 1", "14 ms crashed n2"},
                                    {"n1 becomes leader", ""}})
    CHECK(strikes_told(R"({"crash": "it"})", {{"faults[1].when", event}}) == told);
  CHECK(strikes_told(R"({"when": "n3 sends vote_granted", "crash": "it"})",
                     {{"config.members", "3"}}) == "11 ms crashed n3");
}

TEST_CASE("so often, so much later, within its window, or after the fault before it") {
  CHECK(strikes_told(R"({"when": "any starts", "times": 2, "after": "1 s", "crash": "it"})") ==
        "1 s crashed n1; 1 s crashed n2");
  CHECK(strikes_told(R"({"when": "any starts", "from": "1 ms", "crash": "it"})").empty());
  CHECK(strikes_told(R"({"after": "5 ms", "crash": "it"},
                        {"when": "leader becomes down", "crash": "n1"})") ==
        "15 ms crashed n2; 15 ms crashed n1");
  CHECK(
      outcome_of_story(after_campaign(R"({"when": "n1 commits 9", "heal": "all"})"))
          .remarks.lines() ==
      std::vector<std::string>{"note: faults[1] was never triggered: it waits until n1 commits 9"});
}

TEST_CASE("votes are late and appends are not; leadership goes to whom it is told") {
  const std::string told = strikes_told(
      R"({"at": "0 s", "delay": {"by": "20 ms", "messages": "vote_granted"}},
         {"when": "leader commits 1", "transfer_leadership": {"to": "n3"}},
         {"when": "any becomes leader", "from": "35 ms", "crash": "it"})");
  CHECK(says(told, "34 ms transfer_leadership n2 to n3; 57 ms crashed n3"));
}

TEST_CASE("a region is its nodes, and for links its clients too") {
  const Overrides spread{{"nodes", "5"},
                         {"network.regions", "platforms/gcp3.json"},
                         {"workload", R"({"clients": 2, "rate": "1 /s"})"}};
  CHECK(strikes_told(R"({"at": "1 s", "partition": ["region Belgium", "rest"]},
                        {"at": "2 s", "crash": "region Iowa"})",
                     spread) == "1 s cut n2 n5 c2 | n1 n3 n4 c1; 2 s crashed n1 n4");
}

TEST_CASE("nothing is owed where a fault that repeats may take a majority, one by one") {
  const std::string once = after_campaign(R"({"when": "any becomes leader", "crash": "it"})");
  CHECK(owed_within(story_with(once)).has_value());
  CHECK_FALSE(owed_within(story_with(once, {{"faults[1].times", "2"}})).has_value());
  CHECK_FALSE(owed_within(story_with(after_campaign(R"({"every": "1 s", "crash": "leader"})")))
                  .has_value());
}

TEST_CASE("events and targets that cannot be are refused") {
  for (const auto& [fault, flaw] :
       {std::pair{R"("when": "n2 leads", "crash": "it")", "is not an event"},
        {R"("when": "n4 starts", "crash": "it")", "n1 to n3"},
        {R"("when": "any becomes leeder", "crash": "it")", "did you mean 'leader'?"},
        {R"("when": "any sends vote", "crash": "it")", "not a message type of raft"},
        {R"("when": "any commits -1", "crash": "it")", "is not a log index"},
        {R"("after": "1 s", "crash": "it")", "this is the first fault"},
        {R"("at": "1 s", "after": "1 s", "crash": "n1")", "two times"},
        {R"("at": "1 s", "crash": "it")", "give the fault 'when'"},
        {R"("at": "1 s", "crash": "region Iowa")", "there are no regions"},
        {R"("at": "1 s", "transfer_leadership": {"to": "all"})", "expected exactly one node"}})
    CHECK(says(flaw_of_story(std::string(R"("faults": [{)") + fault + "}]"), flaw));
}

}  // namespace
}  // namespace lockstep::sim
