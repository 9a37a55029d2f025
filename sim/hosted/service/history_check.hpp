// Checks the history of a service for linearizability, with the built-in or the protocol's model.
#pragma once

#include <span>

#include "sim/check/linearizable.hpp"
#include "sim/scenario/protocol_description.hpp"

namespace lockstep::hosted {

// Throws MachineFailed if the protocol's model fails.
[[nodiscard]] sim::Linearizability check_history(const Service& service,
                                                 std::span<const sim::HistoryOperation> history,
                                                 const sim::SearchLimit& limit);

}  // namespace lockstep::hosted
