#include "sim/program/run/run.hpp"
#include "sim/program/words.hpp"

namespace lockstep::sim {

std::vector<Word> engine_subcommands() {
  return {run_word(real::run), validate_word(), list_word(),      show_word(),   sweep_word(),
          merge_word(),        compare_word(),  fuzz_word(),      shrink_word(), explore_word(),
          replay_word(),       lin_word(),      stats_word(),     report_word(), bundle_word(),
          maelstrom_word(),    twins_word(),    calibrate_word(), debug_word()};
}

}  // namespace lockstep::sim
