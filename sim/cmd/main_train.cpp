// lockstep-train: the workload whose profile guides the optimisation of the packaged simulator
// (tools/packaging/optimize.py). The fuzzer itself cannot serve, because its workers end without
// writing a profile.
#include <cstdint>
#include <string>

#include "sim/program/run/execute.hpp"
#include "sim/scenario/parse.hpp"
#include "sim/search/fuzz/draw.hpp"
#include "support/allocator/small_blocks.hpp"

namespace {

// Generated scenarios are short and full of faults. Experiments are mostly long and calm.
constexpr const char* experiment = R"json({
  "format": 1, "title": "training", "protocol": "raft", "nodes": 3, "duration": "40 s",
  "network": {"latency": "uniform 0.5..4 ms"},
  "workload": {"clients": 6},
  "faults": [{"at": "10 s", "crash": "leader", "for": "2 s"}]})json";

}  // namespace

int main() {
  using namespace lockstep::sim;
  lockstep::allocator::keep_small_blocks();
  const auto run = [](const std::string& text, const Overrides& settings) {
    (void)execute(parse_scenario("training", text, settings), FabricKind::loop);
  };
  for (std::uint64_t seed = 1; seed <= 150; ++seed) run(draw_scenario("raft", seed).dump(), {});
  for (const char* nodes : {"3", "5", "7"}) {
    run(experiment, {{"nodes", nodes}, {"network.wire", "false"}});
    run(experiment, {{"nodes", nodes}, {"workload.rate", "100 /s"}, {"duration", "200 s"}});
  }
}
