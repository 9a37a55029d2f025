// The subcommand `run` with support for generic nodes. The demo's program leaves that support out.
#pragma once

#include "sim/program/words.hpp"
#include "sim/real/run.hpp"

namespace lockstep::sim {

using RealRunner = decltype(&real::run);
Word run_word(RealRunner on_generic_nodes);

}  // namespace lockstep::sim
