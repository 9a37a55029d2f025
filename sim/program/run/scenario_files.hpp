// Finds the scenario files among files and folders.
#pragma once

#include <string>
#include <vector>

namespace lockstep::sim {

struct ScenarioFiles {
  std::vector<std::string> scenarios;  // each file once
  std::vector<std::string> others;     // JSON files in the folders that are no scenarios
};

// A file that is named in `paths` always counts as a scenario. The search skips hidden folders,
// `corpus`, and folders of results, such as `out`. Throws ScenarioError if a folder holds no
// scenario.
[[nodiscard]] ScenarioFiles find_scenario_files(const std::vector<std::string>& paths,
                                                const std::string& out);

}  // namespace lockstep::sim
