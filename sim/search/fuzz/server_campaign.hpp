// The parts of a campaign on unmodified servers that do not generate faults: its settings, the
// workload of a seed, and the kinds of fault in the first seeds.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "sim/scenario/fault_type.hpp"
#include "sim/scenario/fuzz_limits.hpp"
#include "sim/scenario/scenario.hpp"
#include "sim/scenario/server_faults.hpp"

namespace lockstep::sim {

// Reads the key `fuzz` of `base`, and fills in the tasks. Throws ScenarioError if the scenario
// lacks what one of the ranges or allowed faults needs.
[[nodiscard]] ServerFuzzing server_fuzzing_of(const Json& base, const Scenario& scenario,
                                              const FuzzLimits& limits);

// Writes the seed's values into `scenario`, and its clients also into `workload`.
void vary_workload(const ServerFuzzing& ranges, std::uint64_t seed, bool keeps_rate, Json& scenario,
                   Workload& workload);

[[nodiscard]] std::vector<FaultType> kinds_by_turn(const std::vector<std::string>& keys);

// Whether the fault takes effect even if the node's server is not running.
[[nodiscard]] bool needs_only_a_machine(FaultType kind);

// Large servers make few runs, and crash points take every second seed. So the odd seeds up to 9
// share the allowed kinds. Returns those of this seed, in an order in which no fault keeps a later
// one from taking effect. Empty for any other seed.
[[nodiscard]] std::vector<FaultType> tour_of_seed(std::uint64_t seed,
                                                  const std::vector<std::string>& allowed);

}  // namespace lockstep::sim
