// What a folder of results needs to be run again anywhere: the scenario as it ran, in its
// manifest.json, and copies of the files that it read, in inputs/.
#pragma once

#include <filesystem>
#include <nlohmann/json.hpp>

#include "sim/scenario/parse.hpp"

namespace lockstep::sim {

// The manifest.json of a run's folder. Throws ScenarioError.
[[nodiscard]] nlohmann::ordered_json manifest_of_run(const std::filesystem::path& folder);

// Throws ScenarioError where a member that is read is not what it should be.
void require_manifest(const std::filesystem::path& folder, const nlohmann::ordered_json& manifest);

[[nodiscard]] bool has_inputs(const std::filesystem::path& folder);

// The scenario of a manifest, with the files beside it where copies are kept. Throws ScenarioError.
[[nodiscard]] Scenario kept_scenario(const std::filesystem::path& folder,
                                     const nlohmann::ordered_json& manifest,
                                     const Overrides& overrides = {});

}  // namespace lockstep::sim
