#include <doctest/doctest.h>
#include <fmt/core.h>

#include <string>

#include "core/base/random.hpp"
#include "sim/world/runs_for_tests.hpp"
#include "sim/world/utilisation.hpp"

namespace lockstep::sim {
namespace {

// n1 leads. Raft commits without n3, whose processor is far too slow.
constexpr const char* with_slow_follower = R"(
  "network": {"bandwidth": "16 Mbps", "ordering": "fifo"}, "processors": {"step": "100 us"},
  "servers": {"n1": {"config": {"election_timeout": "100 ms"}},
              "n3": {"processor": {"speed": 0.005}, "config": {"election_timeout": "60 s"}}},
  "workload": {"clients": 16, "mix": {"put": 1}, "value_bytes": 10000, "start": "500 ms",
               "warm_up": "1 s"})";

double throughput_with_doubled(const std::string& resource, Overrides overrides) {
  overrides.emplace_back("doubled", fmt::format(R"(["{}"])", resource));
  return outcome_of_story(with_slow_follower, overrides).figure("window_throughput_per_s");
}

TEST_CASE("a slow follower that no commit waits for is not the bottleneck") {
  const Outcome outcome = outcome_of_story(with_slow_follower);
  const Bottleneck bottleneck = find_bottleneck(*outcome.utilisation);
  REQUIRE(bottleneck.resource != nullptr);
  CHECK(title_of(*bottleneck.resource) == "link n1 out");
  CHECK(bottleneck.saturated.size() == 2);
  CHECK(says(bottleneck.text, "do not wait for: processor n3"));
  const double throughput = outcome.figure("window_throughput_per_s");
  CHECK(throughput_with_doubled("link n1 out", {}) > 1.9 * throughput);
  CHECK(throughput_with_doubled("processor n3", {}) < 1.02 * throughput);
}

TEST_CASE("a slow follower is not named if it is the only saturated resource") {
  for (const Overrides& load :
       {Overrides{{"network.bandwidth", "1 Gbps"}, {"workload.clients", "1"}},
        Overrides{{"workload.rate", "60 /s"}}}) {
    const Outcome outcome = outcome_of_story(with_slow_follower, load);
    const Bottleneck bottleneck = find_bottleneck(*outcome.utilisation);
    CHECK(bottleneck.state == Bottleneck::State::saturated);
    CHECK(bottleneck.resource == nullptr);
    CHECK(says(bottleneck.text, "processor n3"));
  }
}

Overrides random_cluster(Random& random) {
  const auto one_of = [&](std::vector<std::string> values) { return random.pick(values); };
  const std::string protocol = one_of({"raft", "raft", "pbft"});
  Overrides overrides{{"protocol", protocol},
                      {"nodes", protocol == "pbft" ? "4" : one_of({"3", "5"})},
                      {"network.latency", one_of({"200 us", "1 ms", "10 ms"})},
                      {"network.bandwidth", one_of({"4 Mbps", "16 Mbps", "1 Gbps"})},
                      {"processors.step", one_of({"20 us", "300 us", "1 ms"})},
                      {"disk.bandwidth", one_of({"4 Mbps", "1 Gbps", "1 Gbps"})},
                      {"servers.n2.processor.speed", one_of({"1", "1", "0.3", "0.02"})},
                      {"servers.n3.processor.speed", one_of({"1", "0.3", "0.02", "0.005"})},
                      {"workload.clients", one_of({"1", "4", "16"})},
                      {"workload.value_bytes", one_of({"100", "1000", "4000"})}};
  if (random.below(4) == 0) overrides.emplace_back("workload.rate", one_of({"50 /s", "1000 /s"}));
  if (protocol == "pbft") {
    overrides.insert(overrides.begin(), {"servers", "{}"});
    overrides.emplace_back("config.view_timeout", "20 s");
  } else {
    overrides.emplace_back("config.election_timeout", "60 s");
  }
  return overrides;
}

TEST_CASE("in random clusters, doubling the named bottleneck raises the throughput") {
  int named = 0, only_listed = 0;
  for (std::uint64_t seed = 1; seed <= 150; ++seed) {
    Random random(seed);
    const Overrides cluster = random_cluster(random);
    const Outcome outcome = outcome_of_story(with_slow_follower, cluster);
    const Bottleneck bottleneck = find_bottleneck(*outcome.utilisation);
    if (bottleneck.state != Bottleneck::State::saturated) continue;
    INFO("seed ", seed, ": ", bottleneck.text);
    for (const ResourceUse* use : bottleneck.saturated)
      CHECK(says(bottleneck.text, title_of(*use)));
    ++(bottleneck.resource == nullptr ? only_listed : named);
    if (bottleneck.resource == nullptr) continue;
    CHECK(throughput_with_doubled(title_of(*bottleneck.resource), cluster) >
          1.05 * outcome.figure("window_throughput_per_s"));
  }
  CHECK(named >= 10);
  CHECK(only_listed >= 10);
}

TEST_CASE("a doubled resource must exist and have a limit") {
  CHECK(says(flaw_of_story(R"("doubled": ["n1"])"), "is no resource"));
  CHECK(says(flaw_of_story(R"("doubled": ["disk n1"])"), "set disk.bandwidth"));
  const Outcome outcome = outcome_of_story(with_slow_follower, {{"doubled", R"(["link n1 ot"])"}});
  CHECK(says(outcome.remarks.lines().at(0), "the run used no resource 'link n1 ot'"));
}

}  // namespace
}  // namespace lockstep::sim
