// A second computation of the metrics of a run, from its trace and history alone. It shares no code
// with the simulator, and looks at the whole cluster again after every instant.
#pragma once

#include <filesystem>
#include <map>
#include <optional>
#include <string>

#include "property_tests/testbed/tables.hpp"

namespace lockstep::properties::testbed {

struct NaiveMetric {
  std::optional<double> value;
  bool is_lower_bound = false;
};

struct NaiveMetrics {
  std::map<std::string, NaiveMetric> exact;
  double longest_leaderless_ms = 0;  // without any running leader; no vacancy is shorter
};

// `protocol` is an entry of outages.json. The faults must be crashes, pauses and partitions.
[[nodiscard]] NaiveMetrics naive_metrics(const std::filesystem::path& run, const Json& protocol,
                                         int nodes, double end_ms);

}  // namespace lockstep::properties::testbed
