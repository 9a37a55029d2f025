// Compares a scenario with the table of features that real nodes support (sim/real/features.hpp).
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "sim/scenario/scenario.hpp"

namespace lockstep::real {

enum class Backend : std::uint8_t { generic, lockstepd };

// Both throw a ScenarioError that names the key. A refusal by lockstepd also says whether generic
// nodes support the key. There is no feature that only lockstepd supports.
[[noreturn]] void refuse_key(const sim::Scenario& scenario, const std::string& path,
                             const std::string& reason, Backend backend = Backend::generic);
void require_possible(const sim::Scenario& scenario, std::size_t hosts,
                      Backend backend = Backend::generic);

// Appends a sentence for each feature of the scenario that behaves differently in the simulator.
void add_differences(const sim::Scenario& scenario, Backend backend,
                     std::vector<std::string>& differences);

// Returns the scenario without the expectations that cannot be observed on generic nodes, and
// appends a sentence for each difference.
[[nodiscard]] sim::Scenario adapt(sim::Scenario scenario, std::vector<std::string>& differences);

}  // namespace lockstep::real
