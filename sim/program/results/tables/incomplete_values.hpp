// How tables record and show that runs lack a value, or have only a lower bound of it.
#pragma once

#include <fmt/core.h>

#include <cstdint>
#include <string>

#include "sim/report/comparison/stored_marks.hpp"

namespace lockstep::sim {

// Columns of runs.csv that list names. They stand before `digest`, because readers take every later
// column for a metric. The tables of earlier versions lack both.
inline constexpr const char* lower_bounds_column = "lower_bounds";
inline constexpr const char* checks_judged_column = "checks_judged";

// Takes the place of a lower bound, to find out whether a statistic depends on the true value.
// Unlike infinity, it can be interpolated.
inline constexpr double beyond_any_value = 1e290;

// For a cell such as "election safety; log matching".
[[nodiscard]] inline bool cell_lists(const std::string& cell, const std::string& name) {
  return ("; " + cell + ";").find("; " + name + ";") != std::string::npos;
}

[[nodiscard]] inline std::string at_least(bool is_lower_bound, const std::string& value) {
  return is_lower_bound ? std::string(lower_bound_mark) + value : value;
}

// "20" if all runs have a value, and otherwise "7 of 20".
[[nodiscard]] inline std::string covered_runs(std::uint64_t with_value, std::uint64_t runs) {
  return with_value < runs ? fmt::format("{} of {}", with_value, runs) : std::to_string(with_value);
}

}  // namespace lockstep::sim
