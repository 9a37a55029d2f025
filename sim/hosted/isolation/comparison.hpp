// Compares the machines of a recorded run with the same machines in separate processes.
#pragma once

#include <string>

#include "sim/hosted/isolation/replay.hpp"

namespace lockstep::hosted {

// All texts are empty if the machines behave alike.
struct Comparison {
  std::string violation = {};
  NodeId node = nobody;                  // of the violation
  std::string reason = {}, remedy = {};  // why the comparison shows nothing
  std::string warning = {};
};

// A difference is a violation only if it is repeatable, and if it disappears when the machines are
// replayed together. Throws what `replayer` throws.
[[nodiscard]] Comparison compare_with_separate_machines(ReplayScript recording,
                                                        const Separable::Replayer& replayer,
                                                        const Separable& protocol);

}  // namespace lockstep::hosted
