#include "sim/world/run_check.hpp"

#include <doctest/doctest.h>

#include "sim/world/runs_for_tests.hpp"

namespace lockstep::sim {
namespace {

// n2 stands at 10 ms and leads from 12 ms on; n3 is down from 2 s on.
const std::string plain_story = R"(
    "faults": [{"at": "10 ms", "campaign": "n2"}, {"at": "2 s", "crash": "n3"}],
    "workload": {"clients": 1, "script": [{"at": "1 s", "client": "c1", "put": {"x": "a"}},
                                          {"at": "1.5 s", "client": "c1", "get": "x"}]})";

std::string judged(const std::string& key, const std::string& claim, Overrides more = {}) {
  more.emplace_back("expect." + key, claim);
  const Outcome outcome = outcome_of_story(plain_story, more);
  std::string text(name_of(outcome.verdict));
  for (const std::string& reason : outcome.reasons) text += ": " + reason;
  return text;
}

TEST_CASE("the state at an instant is the one after all that is due then") {
  for (const auto& [claim, holds] :
       {std::pair{R"("at": "12 ms", "n2": {"role": "leader", "term": 1, "commit": 0})", true},
        {R"("at": "11.999999 ms", "n2": {"role": "leader"})", false},
        {R"("at": "12 ms", "all": {"vote": "same"}, "leader": {"log": "1"})", true},
        {R"("at": "12 ms", "all": {"leader": "same"})", false},
        {R"("at": "5 ms", "leader": {"term": ">= 0"})", false},
        {R"("at": "0 s", "any": {"role": "down"})", false},
        {R"("at": "3 s", "any": {"role": "down"}, "n1": {"voters": "n3 n1 n2"})", true},
        {R"("at": "end", "all": {"store": {"x": "a", "y": "none"}})", true},
        {R"("at": "end", "n1 n3": {"term": 1})", false},
        {R"("at": "end", "n1": {"term": 1}, "n2": {"role": "!= leader"})", false}}) {
    const std::string list = std::string("[{") + claim + "}]";
    CAPTURE(list);
    CHECK(judged("states", list).starts_with(holds ? "pass" : "violated"));
    CHECK(judged("never", list).starts_with(holds ? "violated" : "pass"));
  }
}

TEST_CASE("a window is judged after each step, and the first that breaks it is told") {
  CHECK(judged("states", R"([{"from": "13 ms", "all": {"leader": "n2"}}])") == "pass");
  CHECK(judged("states", R"([{"until": "9 ms", "all": {"term": 0}}])") == "pass");
  CHECK(says(judged("states", R"([{"until": "10 ms", "all": {"term": 0}}])"),
             "does not hold at 10 ms; n2 is candidate, term 1"));
  CHECK(says(judged("never", R"([{"n1": {"term": 1}, "n3": {"term": 0}}])"), "occurs at 11 ms"));
  CHECK(says(judged("never", R"([{"any": {"role": "down"}}])"), "occurs at 2 s; n3 is down"));
  CHECK(says(judged("states", R"([{"at": "2 s", "n1": {"term": 1}}])",
                    {{"until.leader_stable_for", "1 s"}}),
             "undecided: the run ends at"));
}

TEST_CASE("figures, messages, witnesses and answers") {
  CHECK(judged("figures", R"({"leaders_elected": 1, "failover_ms": "none"})") == "pass");
  CHECK(says(judged("figures", R"({"failover_ms": "< 1 s"})"),
             "violated: expected figure: failover_ms is none"));
  CHECK(judged("messages", R"({"vote_request": 2, "vote_refused": 0})") == "pass");
  CHECK(says(judged("messages", R"({"vote_granted": 1})"), "vote_granted is 2"));
  CHECK(judged("never", R"(["split_vote"])") == "pass");
  CHECK(says(judged("never", R"(["crashed"])"), "crashed was seen"));
  const std::string read = R"([{"client": "c1", "at": "1.5 s", )";
  CHECK(judged("answers", read + R"("reads": "a", "takes": "4 ms"}])") == "pass");
  CHECK(says(judged("answers", read + R"("reads": null}])"), "reads 'a'"));
  CHECK(says(judged("answers", read + R"("takes": "< 4"}])"), "} takes 4 ms"));
  CHECK(says(judged("answers", read + R"("ends": "!= ok"}])"), "} ends ok"));
}

TEST_CASE("a violation leads back to its claim, which alone is kept for shrinking") {
  const Json all = Json::parse(R"({"figures": {"candidacies": 9, "highest_term": 1},
      "messages": {"vote_request": 9}, "never": ["split_vote", "crashed", {"n1": {"term": 1}}]})");
  std::string kept;
  for (const Violation& one : outcome_of_story(plain_story, {{"expect", all.dump()}}).violations) {
    kept += only_assertion(all, one.assertion).dump();
    CHECK(claim_told_of(all, one.rule, one.text) == only_assertion(all, one.assertion));
  }
  CHECK(kept == R"({"never":[{"n1":{"term":1}}]}{"messages":{"vote_request":9}})"
                R"({"figures":{"candidacies":9}}{"never":["crashed"]})");
}

TEST_CASE("only the label of a violation's text decides which claim is kept") {
  const Json all = Json::parse(R"({"figures": {"crashed": 9}, "never": ["crashed", {"n1": {}}]})");
  CHECK(claim_told_of(all, "expected figure", "crashed in other words").dump() ==
        R"({"figures":{"crashed":9}})");
  CHECK(claim_told_of(all, "expected state", "crashed in other words").dump() ==
        R"({"never":["crashed"]})");
  CHECK(claim_told_of(all, "expected state", "expect.never[1] in other words").dump() ==
        R"({"never":[{"n1":{}}]})");
}

TEST_CASE("a rule that may break excuses no claim") {
  const Overrides stuck{{"down", R"(["n1"])"},
                        {"workload", "{}"},
                        {"faults[1].crash", "n2"},
                        {"expect", R"({"recovers_within": "0.5 s", "may_violate": ["recovery"]})"}};
  CHECK(judged("figures.leaders_elected", "1", stuck) == "pass");
  CHECK(says(judged("figures.leaders_elected", "2", stuck), "violated: expected figure"));
  CHECK(says(judged("may_violate", R"(["log matching"])", stuck), "violated: recovery"));
}

TEST_CASE("recovery is owed after each fault that leaves a majority, however soon the next comes") {
  const auto each = [](const char* bound, const std::string& faults) {
    return judged("recovers_each_within", bound,
                  {{"workload", "{}"}, {"faults", "[" + faults + "]"}});
  };
  const std::string crash = R"({"at": "1 s", "crash": "leader", "for": "1 s"})";
  CHECK(each("900 ms", crash) == "pass");
  CHECK(says(each("90 ms", crash), "violated: expected recovery: no progress within 90 ms of 1 s"));
  CHECK(says(each("90 ms", crash + R"(, {"every": "20 ms", "from": "1 s", "heal": "all"})"),
             "90 ms of 1 s"));
  CHECK(each("900 ms", R"({"at": "0.5 s", "crash": "all", "for": "1.5 s"})") == "pass");
  CHECK(says(each("900 ms", R"({"at": "2.99 s", "crash": "leader"})"), "undecided"));
}

TEST_CASE("claims change no digest, and those that could never be judged are refused") {
  CHECK(outcome_of_story(plain_story, {{"expect.never", R"([{"any": {"term": 9}}])"}}).digest ==
        outcome_of_story(plain_story).digest);
  for (const auto& [expect, flaw] :
       {std::pair{R"({"figures": {"leader_elected": 1}})", "did you mean 'leaders_elected'?"},
        {R"({"never": [{"n1": {"role": "leeder"}}]})", "did you mean 'leader'?"},
        {R"({"never": [{"n1": {"vote": "n4"}}]})", "'n4' is not a node"},
        {R"({"never": [{"n1": {"trem": 1}}]})", "unknown key 'trem'"},
        {R"({"never": [{"n1": {"term": "same"}}]})", "several nodes"},
        {R"({"states": [{"at": "1 s"}]})", "asserts nothing"},
        {R"({"states": [{"at": "4 s", "n1": {"term": 1}}]})", "after the end"},
        {R"({"states": [{"from": "2 s", "until": "1 s", "n1": {"term": 1}}]})", "before it begins"},
        {R"({"answers": [{"client": "c1", "at": "1 s", "reads": "a"}]})", "has no get"}})
    CHECK(says(flaw_of_story(plain_story, {{"expect", expect}}), flaw));
}

}  // namespace
}  // namespace lockstep::sim
