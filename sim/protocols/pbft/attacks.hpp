// How the fuzzer generates scenarios of PBFT, and how soon PBFT must recover from them.
#pragma once

#include "sim/world/random_faults/attacks.hpp"

namespace lockstep::sim {
inline namespace built_in {

[[nodiscard]] Attacks pbft_attacks();

}  // namespace built_in
}  // namespace lockstep::sim
