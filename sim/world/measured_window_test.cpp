#include "sim/world/workload/window.hpp"

#include <doctest/doctest.h>

#include <algorithm>
#include <cmath>
#include <set>

#include "sim/scenario/figures.hpp"
#include "sim/world/runs_for_tests.hpp"

namespace lockstep::sim {
namespace {

HistoryOperation operation_between(
    std::int64_t invoked_ms, std::int64_t returned_ms,
    HistoryOperation::Outcome outcome = HistoryOperation::Outcome::ok, const char* reason = "") {
  HistoryOperation operation;
  operation.invoked = Instant() + milliseconds(invoked_ms);
  operation.returned = Instant() + milliseconds(returned_ms);
  operation.outcome = outcome;
  operation.reason = reason;
  return operation;
}

// The window lasts from 2 s to 4 s.
Outcome window_of_history(const std::vector<HistoryOperation>& history, Duration run_length) {
  Workload workload;
  workload.start = Instant() + seconds(1);
  workload.warm_up = seconds(1);
  workload.window = seconds(2);
  Outcome outcome;
  add_window_figures(workload, history, Instant() + run_length, outcome.figures);
  return outcome;
}

TEST_CASE("the window counts the operations that finish in it") {
  using enum HistoryOperation::Outcome;
  const std::vector<HistoryOperation> history{operation_between(1000, 1999),
                                              operation_between(1900, 2000),
                                              operation_between(2000, 2300),
                                              operation_between(2100, 2200, failed, "refused"),
                                              operation_between(2200, 3200, unknown, "timeout"),
                                              operation_between(3990, 3995, unknown),
                                              operation_between(3999, 4000),
                                              operation_between(4000, 4001)};
  const Outcome whole = window_of_history(history, seconds(5));
  CHECK(whole.figure("window_operations_ok") == 2);
  CHECK(whole.figure("window_operations_not_ok") == 2);
  CHECK(whole.figure("window_offered_per_s") == 2.5);
  CHECK(whole.figure("window_throughput_per_s") == 1);
  CHECK(whole.figure("window_latency_mean_ms") == 200);
  CHECK(whole.figure("window_latency_p99_ms") == doctest::Approx(298));

  // By then, the pending operation is overdue, but it was not at the end of the window.
  CHECK(window_of_history(history, seconds(9)).figure("window_operations_not_ok") == 2);
  CHECK(window_of_history(history, seconds(3)).figure("window_throughput_per_s") == 2);
  const Outcome never_reached = window_of_history(history, seconds(2));
  CHECK(std::isnan(never_reached.figure("window_throughput_per_s")));
  CHECK(std::isnan(never_reached.figure("window_latency_p50_ms")));
}

TEST_CASE("a window adds metrics to a run and changes nothing else") {
  const std::string keys = R"("workload": {"clients": 2, "think": "10 ms", "start": "1 s"})";
  const Overrides with_window{{"workload.warm_up", "500 ms"}};
  const Outcome plain = outcome_of_story(keys);
  const Outcome measured = outcome_of_story(keys, with_window);
  CHECK(measured.digest == plain.digest);
  CHECK(measured.figure("throughput_per_s") == plain.figure("throughput_per_s"));
  CHECK_FALSE(plain.find_figure("window_throughput_per_s").has_value());
  // Little's law for two clients.
  CHECK(measured.figure("window_throughput_per_s") ==
        doctest::Approx(2000 / (10 + measured.figure("window_latency_mean_ms"))).epsilon(0.02));

  std::vector<std::string> listed;
  std::vector<std::string> found;
  for (const FigureSpec& figure : figures_of(story_with(keys, with_window)))
    listed.emplace_back(figure.name);
  for (const auto& figure : measured.figures) found.push_back(figure.first);
  CHECK(listed == found);
}

TEST_CASE("in an open loop, the latency includes the wait at the client") {
  // One request at a time takes 40 ms, so a request that arrives at time t finishes at about 4 t.
  const Outcome outcome = outcome_of_story(R"("network": {"latency": "10 ms"},
    "workload": {"clients": 1, "rate": "100 /s", "pipeline": 1, "mix": {"put": 1},
                 "start": "1 s", "warm_up": "1 s"})");
  CHECK(outcome.figure("window_throughput_per_s") == doctest::Approx(25).epsilon(0.05));
  CHECK(outcome.figure("window_offered_per_s") > 70);
  CHECK(outcome.figure("window_latency_p50_ms") > 1000);
}

TEST_CASE("a window that does not fit into the load is refused") {
  const auto flaw = [](const std::string& keys) {
    return flaw_of_story(R"("workload": {"clients": 1, "start": "1 s", )" + keys + "}");
  };
  CHECK(flaw(R"("warm_up": "1 s", "window": "1 s")").empty());
  CHECK(says(flaw(R"("warm_up": "2 s")"), "leaves no time to measure"));
  CHECK(says(flaw(R"("warm_up": "1 s", "window": "1001 ms")"), "ends after the load"));
  CHECK(says(flaw(R"("stop": "2 s", "window": "2 s")"), "ends after the load"));
  CHECK(says(flaw(R"("zipf": 4.5)"), "from 0 to 4"));
  CHECK(says(flaw(R"("zipf": -1)"), "from 0 to 4"));
  CHECK(says(flaw(R"("zipf": true)"), "from 0 to 4"));
  CHECK(says(flaw(R"("preset": "ycsb-d")"), "ycsb-a"));
  CHECK(says(flaw(R"("preset": "ycsb-a", "keys": 1000000)"), "set 'preload' to false"));
  CHECK(says(
      flaw_of_story(R"("workload": {"clients": 1, "preset": "ycsb-a"})", {{"protocol", "lamport"}}),
      "'get' and 'put'"));
}

TEST_CASE("the YCSB presets read keys that exist, and other keys override a preset") {
  for (const auto& [preset, read_share] :
       {std::pair{"ycsb-a", 0.5}, std::pair{"ycsb-b", 0.95}, std::pair{"ycsb-c", 1.0}}) {
    CAPTURE(preset);
    const Outcome outcome = outcome_of_story(
        R"("workload": {"clients": 4, "keys": 50, "zipf": 0.99, "start": "1 s", "warm_up": "1 s"})",
        {{"workload.preset", preset}});
    CHECK(outcome.verdict == RunVerdict::pass);
    double reads = 0;
    double of_first_key = 0;
    double all = 0;
    std::set<std::size_t> sizes;
    for (const HistoryOperation& operation : outcome.history) {
      if (operation.invoked < Instant() + seconds(2)) continue;
      if (operation.outcome != HistoryOperation::Outcome::ok) continue;
      all += 1;
      reads += operation.is("get") ? 1 : 0;
      of_first_key += operation.key == "k1" ? 1 : 0;
      sizes.insert(operation.found.value_or(operation.value).size());
    }
    CHECK(std::abs(reads / all - read_share) < 0.05);
    CHECK(std::abs(of_first_key / all - 0.219) < 0.05);
    CHECK(sizes == std::set<std::size_t>{1000});
  }
}

}  // namespace
}  // namespace lockstep::sim
