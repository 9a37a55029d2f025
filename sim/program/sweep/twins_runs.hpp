// The runs of a sweep that has `sweep.twins`. Each run is parsed from the text that would be saved
// as its finding, so a finding always repeats its run.
#pragma once

#include <cstdint>
#include <filesystem>
#include <string>
#include <vector>

#include "sim/scenario/scenario.hpp"
#include "sim/search/twins/twins_space.hpp"

namespace lockstep::sim {

// The scenario with this index, complete and with a title. `base` has no sweep.
[[nodiscard]] Json twins_scenario(const TwinsSpace& space, Json base, const std::string& index);

class TwinsRuns {
 public:
  // Throws ScenarioError if the sweep is too large, or does not fit one of its points.
  TwinsRuns(const Scenario& scenario, const std::vector<Scenario>& at_point);

  [[nodiscard]] std::uint64_t scenarios() const { return space_.selected(); }  // at each point
  [[nodiscard]] Json scenario_of(std::uint64_t run) const;

  // Saves the runs in a runs.csv that failed or violated an invariant as
  // FOLDER/findings/run-N.json, up to 100 for each cause. Returns a line about each cause. Throws
  // OutputError.
  [[nodiscard]] std::string save_findings(const std::string& runs,
                                          const std::filesystem::path& folder) const;

 private:
  Scenario scenario_;
  TwinsSpace space_;
  std::vector<Json> bases_;  // by point
};

}  // namespace lockstep::sim
