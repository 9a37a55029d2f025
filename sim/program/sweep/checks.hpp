// What the runs of a sweep say about their checks. The rows of runs.csv hold only numbers, so this
// record travels beside them: in a job's answer, in a shard's file, and finally in manifest.json.
#pragma once

#include <set>
#include <string>

#include "sim/scenario/document.hpp"
#include "sim/world/outcome.hpp"

namespace lockstep::sim {

struct SweepChecks {
  CheckList list = {};
  std::set<std::string> warnings = {};  // a few of the distinct Outcome::protocol_warnings

  SweepChecks& operator+=(const SweepChecks& more);
  [[nodiscard]] Json json() const;
  // A sweep of an older version has neither key, and gives an empty record.
  [[nodiscard]] static SweepChecks from_json(const Json& json);
};

// The last line of a job's answer.
[[nodiscard]] std::string checks_line(const Outcome& outcome);
// Removes that line, which leaves the run's table.
SweepChecks take_checks(std::string& answer);

}  // namespace lockstep::sim
