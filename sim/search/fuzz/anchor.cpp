#include "sim/search/fuzz/anchor.hpp"

#include <algorithm>
#include <filesystem>
#include <vector>

#include "sim/scenario/generated.hpp"
#include "sim/scenario/moved_files.hpp"
#include "sim/scenario/program_files.hpp"
#include "sim/scenario/read_files.hpp"
#include "sim/world/registry.hpp"
#include "sim/world/subject.hpp"

namespace lockstep::sim {

namespace fs = std::filesystem;

namespace {

const Json::json_pointer files_from_at("/config/files_from");

fs::path full_path(const fs::path& path) {
  return fs::absolute(path / ".").lexically_normal().parent_path();
}

bool lies_in(const fs::path& path, const fs::path& folder) {
  return *path.lexically_relative(folder).begin() != "..";
}

// Empty if there is no string.
std::string string_at(const Json& scenario, const Json::json_pointer& place) {
  const bool is_string = scenario.contains(place) && scenario[place].is_string();
  return is_string ? scenario[place].get<std::string>() : "";
}

std::vector<Json::json_pointer> places_of_files(const Json& scenario) {
  std::vector<Json::json_pointer> places;
  for (const char* key : keys_of_files) places.push_back(pointer_to(key));
  if (subject_of(scenario).files == Subject::Files::command) {
    places.emplace_back("/config/bin");
    const Json::json_pointer arguments("/config/args");
    for (std::size_t i = 0; scenario.contains(arguments / i); ++i) {
      const std::string word = string_at(scenario, arguments / i);
      if (word.starts_with('/') || is_explicitly_relative(word)) places.push_back(arguments / i);
    }
  }
  std::erase_if(places, [&](const Json::json_pointer& place) {
    const std::string name = string_at(scenario, place);
    return name.empty() || (place.back() == "protocol" && !names_program(name));
  });
  return places;
}

std::vector<std::string> files_from_of(const Json& scenario) {
  std::vector<std::string> folders;
  if (subject_of(scenario).files != Subject::Files::folders) return folders;
  for (const Json& folder : scenario.value(files_from_at, Json())) {
    if (folder.is_string()) folders.push_back(folder.get<std::string>());
  }
  return folders;
}

// Lists the folders in which a scenario that was moved has found its programs.
void add_folders_after_move(Json& scenario, const std::string& file) {
  std::vector<std::string> folders = files_from_of(scenario);
  std::vector<fs::path> nearer;
  for (const std::string& folder : folders) {
    for (fs::path& one : with_fewer_steps_up(folder)) nearer.push_back(std::move(one));
  }
  if (nearer.empty()) return;
  const std::vector<NamedFile> files = programs_table.files(read_generated(file, scenario));
  for (const fs::path& folder : nearer) {
    const auto is_there = [&](const NamedFile& one) {
      return full_path(one.path) == full_path(fs::path(file).parent_path() / folder / one.written);
    };
    if (std::ranges::any_of(files, is_there)) folders.push_back(folder);
  }
  scenario[files_from_at] = folders;
}

// Whether `name` leads from `file` to `target` with any working directory.
bool always_leads_to(const std::string& name, const std::string& file, const fs::path& target) {
  const auto found = found_from(name, file);
  if (!found || full_path(*found) != target) return false;
  const fs::path folder = fs::path(file).parent_path();
  return target == full_path(folder / name_of_copy(name)) || target == full_path(folder / name) ||
         target == full_path(folder / ".." / name) ||
         target.string().ends_with("/share/lockstep/scenarios/" + name);
}

// A part of the project gets a relative path. Anything else, such as an interpreter, stays where it
// is when the project is copied. `home` is `target` or its folder.
std::string path_from(const fs::path& folder, const fs::path& target, const fs::path& home,
                      bool was_relative) {
  const auto top = [](const fs::path& path) { return *(path / ".").relative_path().begin(); };
  const bool is_in_project =
      was_relative || lies_in(target, fs::current_path()) || lies_in(folder, home);
  if (!is_in_project || top(folder) != top(target)) return target;
  const fs::path relative = target.lexically_relative(folder);
  std::error_code missing;
  // Behind a symbolic link, ".." leads elsewhere.
  const fs::path reached = fs::weakly_canonical(folder, missing) / relative;
  if (!fs::equivalent(reached.lexically_normal(), target, missing)) return target;
  return *relative.begin() == ".." ? relative : "." / relative;
}

}  // namespace

Json anchored(Json scenario, const std::string& file) {
  add_folders_after_move(scenario, file);
  scenario = with_files_from(std::move(scenario), file);
  for (const auto& place : places_of_files(scenario)) {
    if (const auto found = found_from(string_at(scenario, place), file))
      scenario[place] = full_path(*found).string();
  }
  return scenario;
}

Json put_down(Json scenario, const Json& written, const std::string& file) {
  const fs::path folder = full_path(file).parent_path();
  for (const auto& place : places_of_files(scenario)) {
    const fs::path target = string_at(scenario, place);
    std::error_code missing;
    if (target.is_relative() || !fs::is_regular_file(target, missing)) continue;
    const std::string name = string_at(written, place);
    const bool was_relative = !name.empty() && !name.starts_with('/');
    scenario[place] = was_relative && always_leads_to(name, file, target)
                          ? name
                          : path_from(folder, target, target.parent_path(), was_relative);
  }
  const std::vector<std::string> sources = files_from_of(scenario);
  if (sources.empty()) return scenario;
  const std::vector<std::string> listed = written.is_object() ? files_from_of(written) : sources;
  scenario["config"].erase("files_from");
  for (const std::string& source : sources) {
    if (source == folder) continue;
    scenario[files_from_at].push_back(
        source.starts_with('/')
            ? path_from(folder, source, source, std::ranges::count(listed, source) == 0)
            : source);
  }
  return scenario;
}

void require_loop(const Scenario& scenario) {
  if (scenario.network.platform.empty()) return;
  throw ScenarioError(scenario.file, {}, "network.platform",
                      "only SimGrid reads a platform file, and this command uses the 'loop' "
                      "network backend; leave it out or use regions");
}

}  // namespace lockstep::sim
