// The subcommand `run`. It owns the flags, the results folder, the timeline and the verdict, in the
// simulator and on real nodes. A program links at most one backend for real nodes, and hands a run
// that needs another backend over to a sibling program.
#pragma once

#include "sim/program/words.hpp"
#include "sim/real/run.hpp"

namespace lockstep::sim {

using RealRunner = decltype(&real::run);
Word run_word(RealRunner on_generic_nodes);
// For lockstep-processes, which runs every scenario on lockstepd.
Word lockstepd_run_word(RealRunner on_lockstepd);

}  // namespace lockstep::sim
