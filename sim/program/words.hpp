// The subcommands of the program. Each is in the file of its name, such as scenarios/validate.cpp,
// sweep/merge.cpp or bench/fuzz.cpp. An invalid command line is refused with
// command_line::BadUsage; every other failure has its exit code in run/start.cpp.
#pragma once

#include <vector>

#include "support/command_line/word.hpp"

namespace lockstep::sim {

using command_line::BadUsage;
using command_line::one_of;
using command_line::within;
using command_line::Word;

Word run_word();
Word validate_word();
Word list_word();
Word show_word();
Word sweep_word();
Word merge_word();
Word twins_word();
Word compare_word();
Word fuzz_word();
Word shrink_word();
Word explore_word();
Word replay_word();
Word debug_word();
Word bench_word();
Word lin_word();
Word stats_word();
Word report_word();
Word bundle_word();
Word maelstrom_word();
Word calibrate_word();

// All subcommands but `bench`, which needs the built-in protocols.
std::vector<Word> engine_subcommands();

}  // namespace lockstep::sim
