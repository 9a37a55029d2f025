#include "sim/program/results/tables/kept_scenario.hpp"

#include <fstream>

#include "sim/program/results/keep_inputs.hpp"

namespace lockstep::sim {

namespace fs = std::filesystem;

nlohmann::ordered_json manifest_of_run(const fs::path& folder) {
  std::ifstream file(folder / "manifest.json");
  auto manifest = nlohmann::ordered_json::parse(file, nullptr, false);
  if (!manifest.is_object() || !manifest.contains("effective_scenario")) {
    throw ScenarioError(folder.string(), {}, "manifest.json",
                        "is missing or does not describe a run; name a folder that lockstep run or "
                        "lockstep sweep wrote");
  }
  require_manifest(folder, manifest);
  return manifest;
}

void require_manifest(const fs::path& folder, const nlohmann::ordered_json& manifest) {
  for (const char* key : {"scenario_file", "fabric", "command", "commit"}) {
    const auto found = manifest.find(key);
    if (found != manifest.end() && !found->is_string())
      throw ScenarioError(folder.string(), {}, "manifest.json",
                          std::string("'") + key + "' is not a string; run the scenario again");
  }
}

bool has_inputs(const fs::path& folder) { return fs::is_directory(folder / inputs_name); }

Scenario kept_scenario(const fs::path& folder, const nlohmann::ordered_json& manifest,
                       const Overrides& overrides) {
  fs::path file = manifest.value("scenario_file", (folder / "scenario.json").string());
  // There is no such file; what the scenario names is looked for beside it first.
  if (has_inputs(folder)) file = folder / inputs_name / file.filename();
  Scenario scenario = parse_scenario(
      file.string(), manifest.value("effective_scenario", nlohmann::ordered_json()).dump(),
      overrides);
  // A release without link queues wrote neither this member nor `network.queues`.
  if (manifest.value("link_queues", nlohmann::ordered_json()) != true)
    scenario.network.queues = false;
  return scenario;
}

}  // namespace lockstep::sim
