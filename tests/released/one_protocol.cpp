// A program as the releases allowed it: it defines the registry's functions itself, registers
// nothing, and reads a scenario before main().
#include <cstdio>
#include <stdexcept>

#include "sim/scenario/parse.hpp"
#include "sim/world/fabric/fabric.hpp"
#include "sim/world/registry.hpp"

namespace lockstep::sim {

inline namespace built_in {
Protocol bully_protocol();
}

std::deque<Protocol> detail::built_in_protocols() { return {bully_protocol()}; }
Protocol detail::load_protocol(const std::string& path) { throw std::runtime_error(path); }
Outcome run_scheduled(const Scenario& scenario, const RunOptions&) {
  throw std::runtime_error(scenario.file);
}

namespace {

const Scenario early = parse_scenario("early.json", R"({
  "format": 1, "title": "t", "protocol": "bully", "duration": "5 s",
  "faults": [{"at": "1 s", "crash": "n3"}]})");

}  // namespace
}  // namespace lockstep::sim

int main() {
  using namespace lockstep::sim;
  const Outcome outcome = runner_of("bully")(early, *make_loop_fabric(early), {});
  const bool passes = outcome.verdict == RunVerdict::pass && outcome.steps > 0;
  std::printf("protocols: %zu, the run passes: %d\n", protocols().size(), passes);
  return protocols().size() == 1 && passes ? 0 : 1;
}
