#include "sim/program/run/scenario_files.hpp"

#include <filesystem>
#include <set>
#include <system_error>

#include "sim/base/file_extension.hpp"
#include "sim/program/results/crate.hpp"
#include "sim/scenario/document.hpp"

namespace lockstep::sim {
namespace fs = std::filesystem;
namespace {

// A damaged file counts as a scenario, so that its run reports the mistake.
bool may_be_scenario(const std::string& file) {
  try {
    const Json json = Document::load(file).json();
    if (json.contains("round_trip")) return false;  // a file of regions
    return json.contains("format") || json.contains("extends") ||
           (json.contains("title") && json.contains("protocol"));
  } catch (const ScenarioError&) {
    return true;
  }
}

bool is_searched(const fs::path& folder, const std::string& out) {
  const std::string name = folder.filename();
  std::error_code missing;
  return !name.starts_with('.') && name != "results" && name != "corpus" &&
         !fs::is_symlink(folder) && !fs::equivalent(folder, out, missing);
}

void search_for_scenarios(const fs::path& folder, const std::string& out, ScenarioFiles& files) {
  if (fs::exists(folder / "manifest.json") && fs::exists(folder / crate_name)) return;
  std::set<fs::path> entries;
  std::error_code error;
  for (fs::directory_iterator it(folder, error), end; !error && it != end; it.increment(error))
    entries.insert(it->path());
  if (error) {
    throw ScenarioError(folder, {}, "top level",
                        "cannot read this folder: " + error.message() + "; check its permissions");
  }
  for (const fs::path& entry : entries) {
    if (fs::is_directory(entry, error)) {
      if (is_searched(entry, out)) search_for_scenarios(entry, out, files);
    } else if (has_extension(entry.string(), ".json")) {
      (may_be_scenario(entry) ? files.scenarios : files.others).push_back(entry.lexically_normal());
    }
  }
}

}  // namespace

ScenarioFiles find_scenario_files(const std::vector<std::string>& paths, const std::string& out) {
  ScenarioFiles files;
  for (const std::string& path : paths) {
    std::error_code unreadable;  // its run reports that
    if (!fs::is_directory(path, unreadable)) {
      files.scenarios.push_back(path);
      continue;
    }
    const std::size_t before = files.scenarios.size();
    search_for_scenarios(path, out, files);
    if (files.scenarios.size() > before) continue;
    throw ScenarioError(path, {}, "top level",
                        "this is a folder without scenario files; name a scenario file, or a "
                        "folder that holds some");
  }
  std::set<fs::path> seen;
  std::vector<std::string> distinct;
  for (const std::string& file : files.scenarios) {
    if (seen.insert((fs::current_path() / file).lexically_normal()).second)
      distinct.push_back(file);
  }
  return {distinct, files.others};
}

}  // namespace lockstep::sim
