#include "sim/search/fuzz/anchor.hpp"

#include <filesystem>

#include "sim/scenario/program_files.hpp"
#include "sim/scenario/read_files.hpp"
#include "sim/world/registry.hpp"

namespace lockstep::sim {

namespace fs = std::filesystem;

namespace {

// Where scenarios that run on the loop name files.
const Json::json_pointer places_of_files[] = {Json::json_pointer("/protocol"),
                                              Json::json_pointer("/network/regions"),
                                              Json::json_pointer("/processors/costs"),
                                              Json::json_pointer("/config/bin"),
                                              Json::json_pointer("/config/topology/path"),
                                              Json::json_pointer("/config/flood/topology/path")};

bool names_a_file_at(const Json& scenario, const Json::json_pointer& place) {
  return scenario.contains(place) && scenario[place].is_string() &&
         (place.back() != "protocol" || names_program(scenario[place].get<std::string>()));
}

}  // namespace

Json anchored(Json scenario, const std::string& file) {
  scenario = with_files_from(std::move(scenario), file);
  for (const auto& place : places_of_files) {
    if (!names_a_file_at(scenario, place)) continue;
    const auto found = found_from(scenario[place].get<std::string>(), file);
    if (found) scenario[place] = fs::absolute(*found).lexically_normal().string();
  }
  return scenario;
}

Json put_down(Json scenario, const Json& written, const std::string& file) {
  for (const auto& place : places_of_files) {
    if (!names_a_file_at(scenario, place) || !names_a_file_at(written, place)) continue;
    const std::string name = written[place].get<std::string>();
    const auto found = found_from(name, file);
    std::error_code error;
    if (found && fs::equivalent(*found, scenario[place].get<std::string>(), error))
      scenario[place] = name;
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
