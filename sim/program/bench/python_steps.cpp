#include "sim/program/bench/python_steps.hpp"

#include <chrono>
#include <cstdlib>
#include <filesystem>

#include "sim/hosted/child/embedded.hpp"
#include "sim/hosted/child/interpreter.hpp"
#include "sim/program/common/whole_files.hpp"
#include "sim/program/results/results.hpp"
#include "sim/program/run/execute.hpp"
#include "sim/scenario/parse.hpp"

namespace lockstep::sim {
namespace {

constexpr const char* python_ring = R"json({
  "format": 1, "title": "bench", "protocol": "ring.py", "nodes": 5, "duration": "200 s",
  "network": {"latency": "uniform 1..5 ms"}, "expect": {"recovers_within": "1 s"}})json";

struct TemporaryFolder {
  TemporaryFolder() {
    if (mkdtemp(path.data()) == nullptr)
      throw OutputError(path + ": cannot be created; set TMPDIR to a writable folder");
  }
  ~TemporaryFolder() {
    std::error_code ignored;
    std::filesystem::remove_all(path, ignored);
  }
  std::string path = std::filesystem::temp_directory_path() / "lockstep-bench-XXXXXX";
};

}  // namespace

std::vector<double> python_steps_per_second(int runs) {
  if (!child::has_interpreter()) return {};
  const TemporaryFolder folder;
  write_whole(folder.path + "/ring.py", child::python_example);
  const Scenario scenario = parse_scenario(folder.path + "/bench", python_ring);
  std::vector<double> speeds;
  for (int run = 0; run < runs; ++run) {
    const auto start = std::chrono::steady_clock::now();
    const Outcome outcome = execute(scenario, FabricKind::loop, {});
    const std::chrono::duration<double> spent = std::chrono::steady_clock::now() - start;
    if (outcome.verdict != RunVerdict::pass)
      throw std::runtime_error("bench of Python: " + outcome.reasons.at(0));
    speeds.push_back(static_cast<double>(outcome.steps) / spent.count());
  }
  return speeds;
}

}  // namespace lockstep::sim
