// What an experiment comes to, and its folder. A figure is rounded once, where it is made, so that
// terminal, JSON, CSV and picture say the same.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "node/config/json.hpp"

namespace lockstep::ctl::experiment {

using node::Json;

struct Result {
  std::string title, why, method;
  Json figures = Json::object();   // by name; or rows, as `samples`
  Json samples = Json::array();    // objects with the same keys; no text in them has a comma
  Json timeline = Json::array();   // the same
  std::string picture;             // SVG
  std::vector<std::string> flaws;  // none: it passed
  std::string advice;              // what is left for the operator to do
};

// Four digits, and all before the point.
[[nodiscard]] double rounded(double value);
// mean_ms, min_ms, p95_ms, max_ms, stdev_ms; null of no times. p95 is interpolated between ranks,
// as all quantiles of the simulator are.
[[nodiscard]] Json figures_of_times(std::vector<double> ms);

// Throws Stop unless results can be kept below `home`.
void require_writable(const std::filesystem::path& home);
// As HOME/STAMP, whole or not at all, with HOME/latest pointing to it; `about` begins its JSON.
// Prints it before, so that a full disk loses less. The exit code. Throws Stop.
int publish(const Result& result, Json about, const std::filesystem::path& home, bool as_json);

}  // namespace lockstep::ctl::experiment
