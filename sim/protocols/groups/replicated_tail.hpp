// Which records the fault lose_tail may take from a node with several groups.
#pragma once

#include <cstddef>
#include <vector>

#include "core/groups/alphabet.hpp"

namespace lockstep::sim::sharded {

// The number of last records of which each is in the replicated tail of its group.
[[nodiscard]] std::size_t replicated_tail(const std::vector<groups::Record>& own,
                                          const std::vector<std::vector<groups::Record>>& others);

}  // namespace lockstep::sim::sharded
