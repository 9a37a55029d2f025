// The thresholds of the benchmarks. Each limits the ratio of a cost to a baseline that was measured
// in the same run, so that it does not depend on the speed of the machine.
#pragma once

#include <nlohmann/json_fwd.hpp>
#include <vector>

namespace lockstep::sim {

struct Threshold {
  const char* key;  // in JSON
  const char* label;
  double ratio = 0;
  double most = 0;
};

void print_thresholds(const std::vector<Threshold>& thresholds);
[[nodiscard]] nlohmann::ordered_json thresholds_json(const std::vector<Threshold>& thresholds);

// Measures the bare event loop now, and returns how many of its events take this processor time.
[[nodiscard]] double in_bare_events(double cpu_seconds);

}  // namespace lockstep::sim
