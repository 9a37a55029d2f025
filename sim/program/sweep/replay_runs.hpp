// The runs of a finished sweep again: each of them by its number, or all against the digests in
// runs.csv.
#pragma once

#include <cstdint>
#include <filesystem>
#include <map>
#include <set>
#include <string>

#include "sim/program/sweep/work.hpp"

namespace lockstep::sim {

struct KeptRuns {
  SweepWork work;
  std::string commit;                            // of the build that ran them
  std::map<std::uint64_t, std::string> digests;  // by the run's number
  std::filesystem::path folder;
};

// Whether somebody who names this folder means a sweep, finished or not.
[[nodiscard]] bool holds_sweep(const std::filesystem::path& folder);
// Throws ScenarioError where its tables are not there or not whole.
[[nodiscard]] KeptRuns kept_runs(const std::filesystem::path& folder);

// Of runs with the same digest: `verdict` and the figures that are not what was recorded, if any.
void tell_other_figures(const std::set<std::string>& names);

// Returns the exit code.
[[nodiscard]] int replay_sweep(const KeptRuns& kept, unsigned processes, bool json);

}  // namespace lockstep::sim
