// Byzantine nodes that a scenario gives as a number, so that a sweep can vary it.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "sim/scenario/faults.hpp"
#include "sim/scenario/reader.hpp"

namespace lockstep::sim {

// The number k stands for n1 to nk. They are known before the run, like nodes that are named.
// Returns nothing if the value is not a number.
[[nodiscard]] std::optional<std::vector<NodeId>> read_traitor_count(const Value& value,
                                                                    std::uint32_t nodes);

// Whether this is a `traitor` or `twins` fault for zero nodes, which is meant to have no effect.
[[nodiscard]] bool corrupts_nobody(const FaultAction& action);

}  // namespace lockstep::sim
