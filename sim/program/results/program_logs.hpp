// Writes what each unmodified server and client printed, with the virtual time before each line.
#pragma once

#include <vector>

#include "sim/program/results/results.hpp"

namespace lockstep::sim {

// Into the subfolder node-logs. Returns whether there was any line.
bool write_program_logs(const RunFolder& folder, const std::vector<TraceLine>& lines);

}  // namespace lockstep::sim
