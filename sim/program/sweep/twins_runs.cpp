#include "sim/program/sweep/twins_runs.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <map>
#include <sstream>

#include "sim/program/common/whole_files.hpp"
#include "sim/program/results/results.hpp"
#include "sim/program/results/sweep/rows.hpp"
#include "sim/program/results/tables/csv_text.hpp"
#include "sim/scenario/byzantine_declaration.hpp"
#include "sim/scenario/fault_limits.hpp"
#include "sim/scenario/formats.hpp"
#include "sim/search/fuzz/anchor.hpp"
#include "sim/search/fuzz/fingerprint.hpp"
#include "sim/search/fuzz/pretty.hpp"

namespace lockstep::sim {

Json twins_scenario(const TwinsSpace& space, Json base, const std::string& index) {
  base["title"] = fmt::format("Twins scenario {}: {}", index, base.value("title", ""));
  return space.scenario(std::move(base), index);
}

TwinsRuns::TwinsRuns(const Scenario& scenario, const std::vector<Scenario>& at_point)
    : scenario_(scenario), space_(*scenario.sweep.twins) {
  const auto refuse = [&](const std::string& message) {
    throw ScenarioError(scenario.file, {}, "sweep.twins", message);
  };
  if (scenarios() > TwinsSweep::max_runs / at_point.size() / scenario.sweep.repeat) {
    refuse(fmt::format("the sweep would have more than {} runs; set a smaller sweep.twins.sample",
                       TwinsSweep::max_runs));
  }
  for (const Scenario& point : at_point) {
    if (point.nodes != scenario.nodes)
      refuse("the scenarios depend on 'nodes', so it cannot be an axis; run a sweep for each size");
    Json& base = bases_.emplace_back(Json::parse(point.resolved));
    const byzantine::Declaration& declared = *point.format->byzantine;
    if (declared.timing == byzantine::Timing::synchronous &&
        !(point.limits && point.limits->max_delay))
      base["limits"]["max_delay"] = to_text(declared.max_delay);
    const Json first = space_.scenario(base, "0");
    if (base.contains("twins") && base["twins"] != first.value("twins", Json::array()))
      refuse("the search twins the first nodes, but the key 'twins' names others; remove that key");
    (void)parse_scenario(scenario.file, first.dump());
  }
}

Json TwinsRuns::scenario_of(std::uint64_t run) const {
  const SweepRun place = sweep_run(scenario_, run, scenarios());
  Json base = bases_[place.point];
  // An axis may have set the point's first seed.
  base["seed"] = base.value("seed", scenario_.seed) + (place.seed - scenario_.seed);
  return twins_scenario(space_, std::move(base), space_.index_of(place.variant, scenario_.seed));
}

std::string TwinsRuns::save_findings(const std::string& runs,
                                     const std::filesystem::path& folder) const {
  constexpr std::uint64_t max_files = 100;
  struct Cause {
    std::uint64_t runs = 0;
    std::string first_file;
  };
  std::map<std::string, Cause> causes;
  std::istringstream lines(runs);
  std::string line;
  std::getline(lines, line);
  const auto names = csv_fields(line);
  const auto broke =
      static_cast<std::size_t>(std::find(names.begin(), names.end(), "broke") - names.begin());
  while (std::getline(lines, line)) {
    const auto cells = csv_fields(line);
    if (cells.at(broke).empty()) continue;
    Cause& cause = causes[shape_of(cells[broke].substr(0, cells[broke].find(';')))];
    if (++cause.runs > max_files) continue;
    const auto path = folder / "findings" / fmt::format("run-{}.json", cells.front());
    if (cause.runs == 1) cause.first_file = path.string();
    require_writable(path.parent_path());
    const Json written = scenario_of(std::stoull(cells.front()));
    write_whole(path, pretty(put_down(anchored(written, scenario_.file), written, path)));
  }
  std::string summary;
  for (const auto& [name, cause] : causes)
    summary +=
        fmt::format("{}: {} runs, the first saved as {}\n", name, cause.runs, cause.first_file);
  return summary;
}

}  // namespace lockstep::sim
