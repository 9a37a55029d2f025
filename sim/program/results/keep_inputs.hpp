// The files that a scenario reads, copied into a folder of results;
// sim/program/results/tables/kept_scenario.hpp reads them there.
#pragma once

#include <filesystem>

#include "sim/scenario/read_files.hpp"
#include "sim/scenario/scenario.hpp"

namespace lockstep::sim {

// What is there already stays; nothing is made where the scenario reads nothing. Throws
// ScenarioError and OutputError.
void keep_inputs(const std::filesystem::path& folder, const Scenario& scenario);

}  // namespace lockstep::sim
