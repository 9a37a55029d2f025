// Finds the operations that a small scenario probably needs in order to show a violation.
#pragma once

#include <cstdint>
#include <vector>

#include "sim/check/history.hpp"

namespace lockstep::sim {

// The result holds IDs. It is a guess, which the shrinker tests with a run.
[[nodiscard]] std::vector<std::uint64_t> suspect_operations(
    const std::vector<HistoryOperation>& history, const Violation& violation,
    std::uint64_t search_steps);

}  // namespace lockstep::sim
