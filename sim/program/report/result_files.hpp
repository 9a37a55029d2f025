// Reads the files of a result for a report. Each function that reads a file throws NoRun and
// BrokenRun (sim/program/results/tables/compared_run.hpp).
#pragma once

#include <filesystem>
#include <nlohmann/json_fwd.hpp>
#include <string>

#include "sim/program/results/tables/rows.hpp"

namespace lockstep::sim {

[[nodiscard]] std::string part_of_result(const std::filesystem::path& file);
[[nodiscard]] nlohmann::ordered_json json_of_result(const std::filesystem::path& file);
[[nodiscard]] TextTable cells_of_result(const std::filesystem::path& file);

// Empty if the object has no such member.
[[nodiscard]] std::string member_text(const nlohmann::ordered_json& object, const char* name);

// Those that a sweep compares, or its only one. A case of any axis may set the protocol.
[[nodiscard]] std::string protocols_of_sweep(const Grouped& runs,
                                             const nlohmann::ordered_json& manifest);

}  // namespace lockstep::sim
