// The exit code for the verdict of a run.
#pragma once

#include "sim/base/exit_codes.hpp"
#include "sim/world/outcome.hpp"

namespace lockstep::sim {

constexpr int exit_code(RunVerdict verdict) {
  return verdict == RunVerdict::pass       ? exit_pass
         : verdict == RunVerdict::violated ? exit_violated
                                           : exit_undecided;
}

}  // namespace lockstep::sim
