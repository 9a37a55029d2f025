// twins: counts the scenarios of a Twins search, or prints one of them.
#include <fmt/core.h>

#include "sim/program/common/exit_codes.hpp"
#include "sim/program/sweep/twins_runs.hpp"
#include "sim/program/words.hpp"
#include "sim/scenario/parse.hpp"
#include "sim/search/fuzz/anchor.hpp"
#include "sim/search/fuzz/pretty.hpp"

namespace lockstep::sim {
namespace {

struct TwinsFlags {
  std::string file, index;
  std::vector<std::string> settings;
  bool json = false;
};

void print_twins_counts(const TwinsSpace& space, bool json) {
  fmt::print(
      fmt::runtime(json ? "{{\"partitions\":\"{}\",\"per_round\":\"{}\",\"scenarios\":\"{}\"}}\n"
                        : "partitions: {}\nchoices per round: {}\nscenarios: {}\n"),
      space.partitions(), space.per_round(), space.scenarios());
}

int describe_twins(const TwinsFlags& flags) {
  const Scenario scenario =
      load_scenario(flags.file, overrides_from(flags.file, flags.settings, std::nullopt));
  if (!scenario.sweep.twins) {
    throw ScenarioError(flags.file, {}, "sweep.twins",
                        "is missing; add it, or pass --set sweep.twins.rounds=4");
  }
  const TwinsSpace space(*scenario.sweep.twins);
  if (flags.index.empty()) {
    print_twins_counts(space, flags.json);
    return exit_pass;
  }
  if (!space.contains(flags.index)) {
    throw BadUsage(fmt::format("--print: expected an index below {}, not {}", space.scenarios(),
                               in_quotes(flags.index)));
  }
  const Json base = anchored(Json::parse(scenario_at(scenario, {}).resolved), flags.file);
  fmt::print("{}", pretty(twins_scenario(space, base, flags.index)));
  return exit_pass;
}

}  // namespace

Word twins_word() {
  Word word("twins",
            "Count the Twins scenarios that a file's sweep.twins describes, or print one of them. "
            "To run them, use lockstep sweep.");
  auto& flags = word.keep<TwinsFlags>();
  word.argument("FILE", flags.file, "scenario file");
  word.flag("--set PATH=VALUE", flags.settings,
            "override a value, as in sweep.twins.rounds=7; may be repeated");
  word.flag("--print INDEX", flags.index, "print the scenario with this index, counted from 0");
  word.flag("--json", flags.json, "print the counts as one JSON object of decimal strings");
  word.runs([&] { return describe_twins(flags); });
  return word;
}

}  // namespace lockstep::sim
