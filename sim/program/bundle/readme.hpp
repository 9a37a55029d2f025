// README.md of a bundle: what is in it and how to repeat it, for somebody who has never seen
// Lockstep.
#pragma once

#include <string>

#include "sim/program/results/crate.hpp"

namespace lockstep::sim {

[[nodiscard]] std::string readme_of(const Crate& bundle);

}  // namespace lockstep::sim
