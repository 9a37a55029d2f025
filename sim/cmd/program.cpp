// The whole simulator: the engine's subcommands, and the benchmarks of all protocols.
#include "sim/program/program.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <string_view>
#include <utility>

#include "sim/cmd/registration.hpp"
#include "sim/hosted/maelstrom/protocol.hpp"
#include "sim/hosted/programs/protocol.hpp"
#include "sim/program/bench/words.hpp"
#include "sim/program/common/version.hpp"
#include "sim/program/run/start.hpp"
#include "sim/world/registry.hpp"

namespace lockstep::sim {
namespace {

std::vector<Word> all_subcommands() {
  std::vector<Word> words = engine_subcommands();
  const auto is_lin = [](const Word& word) { return word.name == "lin"; };
  words.insert(std::find_if(words.begin(), words.end(), is_lin), bench_word());
  return words;
}

}  // namespace

Word bench_word() {
  Word bench("bench", "Run a benchmark and compare the result with a baseline.");
  bench.words = {bench_sim_word(),     bench_node_word(),          bench_fuzz_word(),
                 bench_explore_word(), bench_lamport_word(),       bench_flood_word(),
                 bench_predict_word(), bench_advanced_bully_word()};
  return bench;
}

int program(int argc, char** argv, std::vector<Protocol> more) {
  if (argc == 2 && std::string_view(argv[1]) == "--version") {
    fmt::print("lockstep {} ({})\n", version_text(), commit_text());
    return 0;
  }
  lockstep_register_protocols();
  add_built_in(maelstrom::maelstrom_protocol());
  add_built_in(programs::programs_protocol());
  return start_program(argc, argv, all_subcommands, std::move(more));
}

}  // namespace lockstep::sim
