#include <doctest/doctest.h>

#include <string>

#include "sim/world/runs_for_tests.hpp"

namespace lockstep::sim {
namespace {

constexpr const char* without_latency =
    R"("nodes": 1, "network": {"latency": "0 s"}, "workload": {"clients": 1})";

// Empty if the run ends.
std::string refusal_of_run(const Overrides& overrides) {
  try {
    (void)outcome_of_story(without_latency, overrides);
  } catch (const ScenarioError& error) {
    return error.what();
  }
  return "";
}

TEST_CASE("a closed loop that never advances the clock is refused") {
  for (const Overrides& overrides : {Overrides{},
                                     {{"nodes", "3"}, {"workload.clients", "50"}},
                                     {{"workload.operations", "1000000000"}},
                                     {{"processors", "{}"}},
                                     {{"workload.stop", "2 s"}},
                                     {{"disk.latency", "1 ms"}, {"workload.mix", R"({"get": 1})"}}})
    CHECK(says(refusal_of_run(overrides), "workload: the closed loop never advances the clock"));
}

TEST_CASE("a run without latency is not refused if it ends") {
  CHECK(outcome_of_story(without_latency, {{"workload.operations", "300000"}})
            .figure("operations_ok") == 300'000);
  for (const Overrides& overrides :
       {Overrides{{"workload.think", "1 ms"}},
        {{"workload.rate", "1000 /s"}},
        {{"processors.step", "100 us"}},
        {{"disk.latency", "1 s"}, {"workload.mix", R"({"get": 30000, "put": 1})"}}})
    CHECK(refusal_of_run(overrides) == "");
}

TEST_CASE("a workload that cannot fit into the memory is refused") {
  const auto flaw = [](const std::string& keys) {
    return flaw_of_story(R"("workload": {"clients": 1000, )" + keys + "}");
  };
  CHECK(says(flaw(R"("pipeline": 100000)"), "workload: 100000000 outstanding operations"));
  CHECK(says(flaw(R"("value_bytes": 16777216)"), "workload: 1000 outstanding operations"));
  CHECK(says(flaw(R"("value_bytes": 16777216, "rate": "1000 /s")"), "a history of 3000"));
  CHECK(flaw(R"("pipeline": 1000)") == "");
  CHECK(flaw(R"("pipeline": 100000, "operations": 5000)") == "");
  CHECK(flaw(R"("value_bytes": 16777216, "mix": {"get": 1})") == "");
  CHECK(says(refusal_of_run({{"network.latency", "1 us"}, {"workload.value_bytes", "1000000"}}),
             "the history is growing towards"));
}

}  // namespace
}  // namespace lockstep::sim
