#include "sim/program/program.hpp"

#include <utility>

#include "sim/hosted/maelstrom/protocol.hpp"
#include "sim/program/run/run.hpp"
#include "sim/program/run/start.hpp"
#include "sim/world/registry.hpp"

namespace lockstep::sim {
namespace {

std::vector<Word> all_subcommands() {
  return {run_word(real::run), validate_word(),  list_word(),  show_word(),      sweep_word(),
          merge_word(),        compare_word(),   fuzz_word(),  shrink_word(),    explore_word(),
          replay_word(),       bench_word(),     lin_word(),   stats_word(),     report_word(),
          bundle_word(),       maelstrom_word(), twins_word(), calibrate_word(), debug_word()};
}

}  // namespace

int program(int argc, char** argv, std::vector<Protocol> more) {
  add_built_in(maelstrom::maelstrom_protocol());
  return start_program(argc, argv, all_subcommands, std::move(more));
}

}  // namespace lockstep::sim
