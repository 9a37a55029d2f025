// The subcommands of `bench`, each in the file of its name. Those that measure one protocol are in
// sim/protocols/PROTOCOL/bench.
#pragma once

#include "sim/program/words.hpp"

namespace lockstep::sim {

Word bench_sim_word();
Word bench_node_word();
Word bench_fuzz_word();
Word bench_explore_word();
Word bench_lamport_word();
Word bench_flood_word();
Word bench_predict_word();
Word bench_advanced_bully_word();

}  // namespace lockstep::sim
