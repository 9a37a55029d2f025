// Which records the fault lose_tail may take from a member of the message log.
#pragma once

#include <cstddef>
#include <vector>

#include "core/lamport/alphabet.hpp"

namespace lockstep::sim {

// The number of last records with nothing but entries that a majority of the voters holds in the
// same term. Nobody else has a copy of a member's promises or of its clock. `others` is indexed by
// node.
[[nodiscard]] std::size_t replicated_lamport_tail(
    const std::vector<lamport::Record>& own,
    const std::vector<std::vector<lamport::Record>>& others);

}  // namespace lockstep::sim
