// show: the scenario as it would run.
#include <fmt/core.h>

#include <nlohmann/json.hpp>

#include "sim/program/common/exit_codes.hpp"
#include "sim/program/run/scenario_flags.hpp"
#include "sim/program/words.hpp"

namespace lockstep::sim {

Word show_word() {
  Word word("show", "Print the effective scenario: the file with --set and --seed applied.");
  auto& flags = word.keep<ScenarioFlags>();
  flags.add_to(word, "simgrid");
  word.runs([&] {
    fmt::print("{}\n", nlohmann::ordered_json::parse(flags.load().effective).dump(2));
    return exit_pass;
  });
  return word;
}

}  // namespace lockstep::sim
