// The scenario in the header of a journal, from which a replay constructs the same state machines.
#pragma once

#include <filesystem>
#include <nlohmann/json.hpp>
#include <string>

#include "sim/scenario/scenario.hpp"
#include "sim/world/trace/json_text.hpp"

namespace lockstep::sim {

// Returns journal::Header::setup for a node that runs this scenario.
[[nodiscard]] inline std::string journal_setup(const Scenario& scenario) {
  const std::filesystem::path file = std::filesystem::current_path() / scenario.file;
  return json_text(
      nlohmann::ordered_json{{"file", file.string()}, {"scenario", scenario.effective}});
}

}  // namespace lockstep::sim
