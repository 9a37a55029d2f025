// validate: whether scenario files are ones.
#include <fmt/core.h>

#include "sim/program/common/exit_codes.hpp"
#include "sim/program/words.hpp"
#include "sim/scenario/document.hpp"
#include "sim/scenario/parse.hpp"
#include "sim/world/fabric/simgrid.hpp"

namespace lockstep::sim {
namespace {

int validate(const std::vector<std::string>& files) {
  int code = exit_pass;
  for (const std::string& file : files) {
    try {
      const Scenario scenario = load_scenario(file);
#ifdef LOCKSTEP_HAS_SIMGRID
      judge_platform(scenario);
#endif
      fmt::print("{}: ok: {}\n", file, scenario.title);
    } catch (const ScenarioError& error) {
      fmt::print(stderr, "{}\n", error.what());
      code = exit_bad_scenario;
    }
  }
  return code;
}

}  // namespace

Word validate_word() {
  Word word("validate",
            "Check scenario files for errors. Exit 0 if all are valid; otherwise print one line "
            "per error and exit 65.");
  auto& files = word.keep<std::vector<std::string>>();
  word.argument("FILE", files, "scenario files");
  word.runs([&] { return validate(files); });
  return word;
}

}  // namespace lockstep::sim
