// How the fuzzer generates scenarios of PBFT, and how soon PBFT must recover from them.
#pragma once

#include "sim/fuzz/attacks.hpp"

namespace lockstep::sim::inline built_in {

[[nodiscard]] Attacks pbft_attacks();

}  // namespace lockstep::sim::inline built_in
