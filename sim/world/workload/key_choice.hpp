// Chooses the key of a generated operation, uniformly, by Zipf's law, or as YCSB does.
#pragma once

#include <cstdint>

#include "core/base/random.hpp"
#include "sim/scenario/scenario.hpp"

namespace lockstep::sim {

// A number from 1 to `workload.keys`. With `workload.zipf` = s, the probability of k is
// proportional to k^-s. The arithmetic is in integers, so every build chooses the same keys.
// REQUIRES: 1 <= keys < 2^20, and s <= 4.
[[nodiscard]] std::uint32_t choose_key(const Workload& workload, Random& random);

}  // namespace lockstep::sim
