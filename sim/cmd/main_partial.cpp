// The main() of all partial programs (sim/cmd/partial.cmake). If a command needs more than this
// program has linked, ./lockstep builds the smallest program that suffices, and that takes over.
#include <algorithm>
#include <cstdlib>
#include <string>
#include <vector>

#include "sim/base/process/programs.hpp"
#include "sim/cmd/command_needs.hpp"
#include "sim/hosted/child/program.hpp"
#include "sim/hosted/maelstrom/protocol.hpp"
#include "sim/hosted/programs/protocol.hpp"
#include "sim/program/run/start.hpp"
#include "sim/world/registry.hpp"
#include "support/allocator/small_blocks.hpp"

// Each of these is null unless the program links its part.
namespace lockstep::child {
[[gnu::weak]] sim::Protocol load_program(const std::filesystem::path& path);
}
namespace lockstep::sim::maelstrom {
[[gnu::weak]] Protocol maelstrom_protocol();
}
namespace lockstep::sim::programs {
[[gnu::weak]] Protocol programs_protocol();
}
namespace lockstep::sim {
[[gnu::weak]] Word fuzz_word();
[[gnu::weak]] Word shrink_word();
[[gnu::weak]] std::vector<Word> engine_subcommands();

namespace {

std::vector<Word> linked_subcommands() {
  if (engine_subcommands != nullptr) return engine_subcommands();
  if (fuzz_word != nullptr) return {run_word(), fuzz_word(), shrink_word()};
  return {run_word()};
}

bool has_linked(const CommandNeeds& needs) {
  const Subcommands linked = engine_subcommands != nullptr ? Subcommands::engine
                             : fuzz_word != nullptr        ? Subcommands::fuzz
                                                           : Subcommands::run;
  const auto is_missing = [&](const Protocol& protocol) {
    return protocol.run == nullptr && needs.built_in.contains(protocol.format.name);
  };
  return needs.subcommands <= linked && (!needs.hosted || child::load_program != nullptr) &&
         std::none_of(protocols().begin(), protocols().end(), is_missing);
}

int partial_program(int argc, char** argv) {
  Protocol absent;
  absent.format.name = "maelstrom";
  add_built_in(maelstrom::maelstrom_protocol != nullptr ? maelstrom::maelstrom_protocol() : absent);
  absent.format.name = "programs";
  add_built_in(programs::programs_protocol != nullptr ? programs::programs_protocol() : absent);
  // Without ./lockstep, nothing would bring the other program up to date.
  if (std::getenv("_LOCKSTEP_SET_UP") != nullptr) {
    std::vector<std::string> words(argv + 1, argv + argc);
    if (const CommandNeeds needs = needs_of(words); !has_linked(needs)) {
      words.insert(words.begin(), smallest_program(needs));
      return become_sibling(words);
    }
  }
  return start_program(argc, argv, linked_subcommands);
}

}  // namespace
}  // namespace lockstep::sim

int main(int argc, char** argv) {
  lockstep::allocator::keep_small_blocks();
  lockstep::allocator::keep_freed_pages();
  return lockstep::sim::partial_program(argc, argv);
}
