// What the runs of a sweep say about their checks. The rows of runs.csv hold only numbers, so this
// record travels beside them: in a job's answer, in a shard's file, and finally in manifest.json.
// The samples take the same way to samples.csv.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>

#include "sim/scenario/document.hpp"
#include "sim/world/outcome.hpp"

namespace lockstep::sim {

struct SweepChecks {
  CheckList list = {};
  std::set<std::string> warnings = {};  // unused; remains for programs that initialise it
  std::map<std::uint64_t, std::string> samples = {};  // the rows of samples.csv, by run
  std::map<std::string, std::string> remarks = {};    // unused, like `warnings`
  Remarks of_runs = {};

  SweepChecks& operator+=(const SweepChecks& more);
  [[nodiscard]] Json json() const;         // without the samples
  [[nodiscard]] std::string line() const;  // all of it, as JSON
  // A sweep of an older version has none of the keys, and gives an empty record.
  [[nodiscard]] static SweepChecks from_json(const Json& json);
};

// Removes the last line of a job's answer, which leaves the run's table.
SweepChecks take_checks(std::string& answer);

}  // namespace lockstep::sim
