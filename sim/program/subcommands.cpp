#include "sim/program/run/run.hpp"
#include "sim/program/scenarios/help.hpp"
#include "sim/program/words.hpp"

namespace lockstep::sim {

std::vector<Word> engine_subcommands() {
  return {run_word(real::run), fuzz_word(),     shrink_word(), sweep_word(),     stats_word(),
          list_word(),         validate_word(), show_word(),   debug_word(),     explore_word(),
          replay_word(),       compare_word(),  report_word(), bundle_word(),    merge_word(),
          maelstrom_word(),    lin_word(),      twins_word(),  calibrate_word(), help_word()};
}

}  // namespace lockstep::sim
