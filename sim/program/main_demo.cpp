// lockstep-demo: the subcommand `run` for Raft alone. It builds in a fraction of the time
// that lockstep takes, and hands every other run over to lockstep.
#include <filesystem>
#include <string>
#include <system_error>
#include <vector>

#include "sim/base/process/programs.hpp"
#include "sim/program/run/scenario_flags.hpp"
#include "sim/program/run/start.hpp"
#include "sim/scenario/document.hpp"
#include "sim/scenario/extends.hpp"
#include "support/allocator/small_blocks.hpp"

namespace lockstep::sim {
namespace {

std::vector<std::string> full_command{"lockstep"};

// Throws ScenarioError for mistakes that this program can report without waiting for lockstep.
bool needs_full_program(const ScenarioFlags& flags) {
  std::error_code unreadable;                                          // reported by Document::load
  if (std::filesystem::is_other(flags.file, unreadable)) return true;  // a pipe can be read once
  Document document = extended(Document::load(flags.file));
  for (const auto& [path, value] : overrides_from(flags.file, flags.settings, {}))
    document.set(path, value);
  const auto& json = document.json();
  if (!json.contains("protocol")) return false;
  if (json["protocol"] != "raft" || json.contains("schedule")) return true;
  try {
    if (json.contains("sweep")) (void)flags.load();
    return false;
  } catch (const ScenarioError&) {
    return true;  // a point of the sweep may have another protocol
  }
}

void also_store(command_line::Value& value, const command_line::Value& copy) {
  value.take = [first = value.take, second = copy.take](const std::string& text) {
    first(text);
    second(text);
  };
}

std::vector<Word> subcommands() {
  Word word = run_word();
  auto& scenario = word.keep<ScenarioFlags>();
  auto& on = word.keep<std::string>();
  auto& node = word.keep<std::string>();
  also_store(word.arguments.front().value, scenario.file);
  for (auto& flag : word.flags) {
    if (flag.name == "--set") also_store(flag.value, scenario.settings);
    if (flag.name == "--on") also_store(flag.value, on);
    if (flag.name == "--node") also_store(flag.value, node);
  }
  word.runs([&scenario, &on, &node, run = word.run] {
    const bool on_generic_nodes = on == "hosts" || (on == "processes" && node == "generic");
    return on_generic_nodes || needs_full_program(scenario) ? become_sibling(full_command) : run();
  });
  return {word};
}

}  // namespace
}  // namespace lockstep::sim

int main(int argc, char** argv) {
  using namespace lockstep::sim;
  lockstep::allocator::keep_small_blocks();
  full_command.insert(full_command.end(), argv + 1, argv + argc);
  return start_program(argc, argv, subcommands);
}
