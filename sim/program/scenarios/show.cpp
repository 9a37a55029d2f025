// show: the scenario as it would run.
#include <fmt/core.h>

#include <nlohmann/json.hpp>

#include "sim/program/common/exit_codes.hpp"
#include "sim/program/run/scenario_flags.hpp"
#include "sim/program/words.hpp"
#include "sim/scenario/document.hpp"
#include "sim/world/trace/json_text.hpp"

namespace lockstep::sim {
namespace {

struct ShowFlags {
  ScenarioFlags scenario;
  bool regions = false;
};

nlohmann::ordered_json round_trips_as_read(const Scenario& scenario) {
  const auto& regions = scenario.network.regions;
  if (!regions)
    throw ScenarioError(scenario.file, {}, "network.regions",
                        "is missing; name a region file, or leave out --regions");
  std::vector<std::vector<double>> times;
  for (const auto& row : regions->one_way) {
    times.emplace_back();
    for (const Duration one_way : row)
      times.back().push_back(static_cast<double>(2 * one_way.ns()) / 1e6);
  }
  return {{"regions", regions->names}, {"round_trip_ms", times}, {"note", regions->note}};
}

}  // namespace

Word show_word() {
  Word word("show", "Print the effective scenario: the file with --set and --seed applied.");
  auto& flags = word.keep<ShowFlags>();
  flags.scenario.add_to(word, "simgrid");
  word.flag("--regions", flags.regions,
            "print the round trips that were read from network.regions instead");
  word.runs([&] {
    const Scenario scenario = flags.scenario.load();
    fmt::print("{}\n", json_text(flags.regions ? round_trips_as_read(scenario)
                                               : nlohmann::ordered_json::parse(scenario.effective),
                                 2));
    return exit_pass;
  });
  return word;
}

}  // namespace lockstep::sim
