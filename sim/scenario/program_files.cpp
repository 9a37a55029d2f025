#include "sim/scenario/program_files.hpp"

#include <algorithm>
#include <filesystem>

#include "sim/scenario/moved_files.hpp"

namespace lockstep::sim {

bool runs_programs(const ProtocolFormat& format) {
  return format.read_config != nullptr && format.read_config == programs_table.read_config;
}

std::optional<std::string> found_beside(const std::string& wanted, const std::string& file,
                                        const std::vector<std::string>& files_from) {
  const std::filesystem::path own = std::filesystem::path(file).parent_path();
  std::error_code missing;
  std::vector<std::filesystem::path> folders;
  // A generated scenario has only a name. The working directory may hold another project.
  if (files_from.empty() || !own.empty() || std::filesystem::is_regular_file(file, missing))
    folders.push_back(own);
  for (const std::string& folder : files_from) folders.push_back(own / folder);
  for (const std::string& folder : files_from) {
    for (const auto& nearer : with_fewer_steps_up(folder)) folders.push_back(own / nearer);
  }
  for (const std::filesystem::path& folder : folders) {
    for (const auto& place : {folder / name_of_copy(wanted), folder / wanted}) {
      if (std::filesystem::exists(place, missing)) return place.string();
    }
  }
  return std::nullopt;
}

Json with_files_from(Json scenario, const std::string& file) {
  if (!scenario.is_object() || scenario.value("protocol", Json()) != programs_protocol_name ||
      !scenario.value("config", Json()).is_object())
    return scenario;
  const std::filesystem::path own = std::filesystem::absolute(file).parent_path();
  Json folders = Json::array();
  const auto add = [&](const std::filesystem::path& folder) {
    const Json name = (folder / "").lexically_normal().parent_path().string();
    if (std::find(folders.begin(), folders.end(), name) == folders.end()) folders.push_back(name);
  };
  add(own);
  for (const Json& folder : scenario["config"].value("files_from", Json::array())) {
    if (!folder.is_string()) return scenario;  // the reader refuses it
    add(own / folder.get<std::string>());
  }
  scenario["config"]["files_from"] = std::move(folders);
  return scenario;
}

}  // namespace lockstep::sim
