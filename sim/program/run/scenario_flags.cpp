#include "sim/program/run/scenario_flags.hpp"

#include "sim/base/process/programs.hpp"
#include "sim/program/common/own_command.hpp"
#include "sim/scenario/document.hpp"

namespace lockstep::sim {

void ScenarioFlags::add_to(command_line::Word& word, const std::string& default_fabric,
                           const std::string& file_is) {
  word.argument("FILE", file, file_is);
  word.flag("--seed N", seed, "override the scenario's seed");
  if (!default_fabric.empty()) {
    fabric = simgrid_is_built() && has_simgrid_module() ? default_fabric : "loop";
    word.flag("--fabric", command_line::one_of(fabric, {"simgrid", "loop"}),
              "network backend of the simulator");
  }
  word.flag("--set PATH=VALUE", settings,
            "override a scenario value, as in --set config.heartbeat=\"20 ms\"; may be repeated");
}

void ScenarioFlags::add_strict_flag(command_line::Word& word) {
  command_line::Value value(strict);
  value.take = [this, take_switch = value.take](const std::string& text) {
    take_switch(text);
    settings.emplace_back(strict ? "expect.strict=true" : "expect.strict=false");
  };
  word.flag("--strict", value, "exit 2 if a declared check was never judged");
}

Scenario ScenarioFlags::load() const {
  return load_scenario(file, overrides_from(file, settings, seed));
}

FabricKind ScenarioFlags::kind() const {
  if (fabric == "simgrid" && !simgrid_is_built()) {
    throw ScenarioError(file, {}, "--fabric", "this build has no SimGrid; use --fabric loop");
  }
  return fabric == "simgrid" ? FabricKind::simgrid : FabricKind::loop;
}

std::string ScenarioFlags::repeating(const std::string& word) const {
  std::string line = recorded_command() + " " + word + " " + command_argument(file);
  if (!fabric.empty()) line += " --fabric " + fabric;
  if (seed) line += " --seed " + std::to_string(*seed);
  for (const auto& setting : settings) line += " --set " + shell_word(setting);
  return line;
}

}  // namespace lockstep::sim
