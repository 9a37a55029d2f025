// `run` with several scenario files or a folder: one process for each file, and one summary.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <vector>

namespace lockstep::sim {

struct Suite {
  std::vector<std::string> paths;  // files and folders
  std::string out;                 // the folder of results, which holds no scenarios
  std::optional<std::string> junit;
  unsigned jobs = 1;
  bool json = false, quiet = false;
  // Called in a new process. It prints the run's summary as JSON, and returns the exit code.
  std::function<int(const std::string& file)> run;
};

// Returns the exit code of the most serious result. Throws ScenarioError if a folder holds no
// scenario.
[[nodiscard]] int run_suite(const Suite& suite);

}  // namespace lockstep::sim
