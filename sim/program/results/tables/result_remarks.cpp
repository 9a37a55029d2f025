#include "sim/program/results/tables/result_remarks.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <fstream>
#include <nlohmann/json.hpp>

#include "sim/program/results/tables/compared_run.hpp"

namespace lockstep::sim {

void ResultRemarks::add(const std::filesystem::path& file) {
  namespace fs = std::filesystem;
  static const std::set<fs::path> written{"runs.csv",     "points.csv",    "claims.csv",
                                          "samples.csv",  "metrics.csv",   "utilisation.csv",
                                          "summary.json", "history.ndjson"};
  if (!written.contains(file.filename())) return;
  // In the folder of all results of a scenario, the file is a link to that of the latest one.
  const fs::path folder = fs::weakly_canonical(file).parent_path();
  if (!folders_.insert(folder).second) return;
  const bool of_run = fs::exists(folder / "summary.json");
  const char* const of_sweep =
      fs::exists(folder / "manifest.json") ? "manifest.json" : "runs.remarks.json";
  const fs::path source = folder / (of_run ? "summary.json" : of_sweep);
  const auto stored = nlohmann::ordered_json::parse(std::ifstream(source), nullptr, false);
  if (!stored.is_object()) return;  // an earlier version has merged this sweep
  try {
    runs_ += of_run ? 1 : stored.value("runs", std::uint64_t{0});
    for (std::string& line : stored.value("check_warnings", std::vector<std::string>())) {
      if (std::ranges::count(unjudged_, line) == 0) unjudged_.push_back(std::move(line));
    }
    // Earlier versions wrote no list, or an object with another meaning.
    if (const auto list = stored.find("remarks"); list != stored.end() && list->is_array())
      sum_ += Remarks::from_json(*list);
  } catch (const nlohmann::json::exception& error) {
    throw BrokenRun(fmt::format("{}: {}; run the scenario again", source.string(), error.what()));
  }
}

std::vector<std::string> ResultRemarks::lines() const {
  std::vector<std::string> all = unjudged_;
  for (std::string& line : sum_.lines(runs_)) all.push_back(std::move(line));
  return all;
}

void ResultRemarks::print() const {
  for (const std::string& line : lines()) fmt::print(stderr, "{}\n", line);
}

}  // namespace lockstep::sim
