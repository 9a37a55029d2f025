// Estimates the memory that a workload needs, so that a hopeless one is refused before it runs.
#pragma once

#include <cstdint>
#include <string>

namespace lockstep::sim {

class Reader;
struct Scenario;

// The history keeps every operation with its values. The nodes and the checks need further copies.
inline constexpr std::uint64_t operation_bytes = 256;  // without the values
inline constexpr double most_history_bytes = 16.0 * (1 << 30);

// As in "7.8 GiB".
[[nodiscard]] std::string gibibytes(double bytes);

// Throws ScenarioError if the outstanding operations of a closed loop, or the history of an open
// loop, are too large.
void refuse_oversized_workload(Reader& top, const Scenario& scenario);

}  // namespace lockstep::sim
