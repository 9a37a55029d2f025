#include "sim/cmd/command_needs.hpp"

#include <algorithm>
#include <filesystem>
#include <initializer_list>
#include <string_view>
#include <system_error>

#include "sim/base/file_extension.hpp"
#include "sim/scenario/extends.hpp"
#include "sim/scenario/parse.hpp"
#include "sim/scenario/shared_values.hpp"
#include "sim/world/registry.hpp"

namespace lockstep::sim {
namespace {

namespace fs = std::filesystem;

bool is_among(std::string_view word, std::initializer_list<std::string_view> words) {
  return std::find(words.begin(), words.end(), word) != words.end();
}

void need(CommandNeeds& needs, Subcommands least) {
  needs.subcommands = std::max(needs.subcommands, least);
}

void need_protocol(CommandNeeds& needs, const std::string& name) {
  if (name.find("${") != std::string::npos) return need(needs, Subcommands::whole);
  if (name == "maelstrom") return need(needs, Subcommands::engine);
  needs.hosted = needs.hosted || names_program(name);
  if (is_built_in(name)) needs.built_in.insert(name);
}

// The value of `protocol` is a name. In a sweep it may be a list of names, or cases by name.
void need_protocols(CommandNeeds& needs, const Json& value) {
  for (auto item = value.begin(); item != value.end(); ++item) {
    if (value.is_object()) need_protocol(needs, item.key());
    if (item->is_string()) need_protocol(needs, item->get<std::string>());
  }
}

// Axes and cases name a key in the same way, at different depths.
void inspect_sweep(CommandNeeds& needs, const Json& json) {
  if (!json.is_object()) return;
  for (auto item = json.begin(); item != json.end(); ++item) {
    if (item.key() == "protocol") need_protocols(needs, *item);
    if (item.key().starts_with("schedule")) need(needs, Subcommands::engine);
    inspect_sweep(needs, *item);
  }
}

void inspect_scenario(CommandNeeds& needs, Document document,
                      const std::vector<std::string>& settings) {
  document = extended(std::move(document));
  for (const auto& [path, value] : overrides_from(document.name(), settings, {}))
    document.set(path, value);
  if (!document.json().contains("format") || !document.json().contains("protocol")) return;
  // Only a sweep can give a shared value more than one meaning.
  if (document.json().contains("values") && !document.json().contains("sweep"))
    document = with_values(document);
  const Json& json = document.json();
  if (json["protocol"].is_string()) need_protocol(needs, json["protocol"].get<std::string>());
  if (json.contains("schedule")) need(needs, Subcommands::engine);
  if (json.contains("sweep")) inspect_sweep(needs, json["sweep"]);
}

// A scenario, the manifest of a result, or the plan of a sweep. Returns false for other files.
bool inspect_file(CommandNeeds& needs, const std::string& file,
                  const std::vector<std::string>& settings) {
  try {
    const Document document = Document::load(file);
    const Json& json = document.json();
    const Json& manifest = json.contains("manifest") ? json["manifest"] : json;
    if (!manifest.contains("effective_scenario")) {
      inspect_scenario(needs, document, settings);
      return json.contains("protocol") || json.contains("extends");
    }
    // The results of real nodes hold journals, which may be those of lockstepd.
    if (manifest.contains("fabric") && manifest["fabric"] == "processes")
      need(needs, Subcommands::whole);
    inspect_scenario(needs, Document::from_text(file, manifest["effective_scenario"].dump()), {});
    return true;
  } catch (const ScenarioError&) {
    return false;  // the command reports this before it looks for the protocol
  }
}

// Returns whether the path is or contains a scenario.
bool inspect_path(CommandNeeds& needs, const std::string& subcommand, const std::string& path,
                  const std::vector<std::string>& settings) {
  std::error_code error;
  if (fs::is_other(path, error)) need(needs, Subcommands::whole);  // a pipe can be read only once
  if (fs::is_regular_file(path, error)) return inspect_file(needs, path, settings);
  if (!fs::is_directory(path, error)) return false;
  bool found = false;
  fs::recursive_directory_iterator entry(path, fs::directory_options::skip_permission_denied,
                                         error);
  for (; !error && entry != end(entry); entry.increment(error)) {
    const std::string file = entry->path().string();
    // `run` skips these folders, which may be large.
    const std::string name = entry->path().filename();
    if (subcommand == "run" && (name.starts_with('.') || is_among(name, {"results", "corpus"})))
      entry.disable_recursion_pending();
    std::error_code gone;
    if (has_extension(file, ".json") && entry->is_regular_file(gone))
      found = inspect_file(needs, file, settings) || found;
  }
  // The other shards of a sweep may remove a folder while it is listed.
  if (error && !found) need(needs, Subcommands::whole);
  return found;
}

struct CommandInputs {
  std::vector<std::string> settings;
  std::vector<std::string> words;  // each may be a path or the name of a protocol
  bool on_real_nodes = false;
};

// This program may lack the subcommand, and so cannot know which of its flags take a value.
CommandInputs inputs_of(const std::vector<std::string>& arguments) {
  CommandInputs inputs;
  bool has_flags = true;
  for (std::size_t i = 1; i < arguments.size(); ++i) {
    const std::string& word = arguments[i];
    if (!has_flags || !word.starts_with("--")) {
      inputs.words.push_back(word);
      continue;
    }
    has_flags = word != "--";
    const std::size_t equals = word.find('=');
    const std::string flag = word.substr(0, equals);
    if (!is_among(flag, {"--set", "--on", "--from", "--out", "--junit", "--corpus",
                         "--shard-result", "--step-digests"}))
      continue;
    if (equals == std::string::npos && ++i == arguments.size()) break;
    const std::string value = equals == std::string::npos ? arguments[i] : word.substr(equals + 1);
    if (flag == "--set") inputs.settings.push_back(value);
    if (flag == "--from") inputs.words.push_back(value);
    if (flag == "--on") inputs.on_real_nodes = is_among(value, {"processes", "hosts"});
  }
  return inputs;
}

}  // namespace

CommandNeeds needs_of(const std::vector<std::string>& arguments) {
  const std::string subcommand = arguments.empty() ? "" : arguments.front();
  CommandNeeds needs;
  if (is_among(subcommand, {"merge", "compare", "stats", "report", "lin", "maelstrom"})) {
    need(needs, Subcommands::engine);  // these read no scenario
    return needs;
  }
  if (is_among(subcommand, {"fuzz", "shrink"})) {
    need(needs, Subcommands::fuzz);
  } else if (is_among(subcommand, {"validate", "show", "sweep", "twins", "replay", "debug",
                                   "bundle", "explore"})) {
    need(needs, Subcommands::engine);
  } else if (subcommand != "run") {
    need(needs, Subcommands::whole);
    return needs;
  }
  const CommandInputs inputs = inputs_of(arguments);
  if (inputs.on_real_nodes) need(needs, Subcommands::engine);
  for (const std::string& word : inputs.words) {
    if (subcommand == "fuzz" && is_built_in(word)) need_protocol(needs, word);
    std::error_code missing;
    // What `replay` takes besides scenarios is a bundle or a journal, of any protocol.
    if (!inspect_path(needs, subcommand, word, inputs.settings) && subcommand == "replay" &&
        fs::exists(word, missing))
      need(needs, Subcommands::whole);
  }
  return needs;
}

std::string smallest_program(const CommandNeeds& needs) {
  if (needs.subcommands == Subcommands::whole || needs.built_in.size() > 1) return "lockstep";
  const std::string protocol = needs.built_in.empty() ? "" : "-" + *needs.built_in.begin();
  if (needs.subcommands == Subcommands::engine) return "lockstep-engine" + protocol;
  if (needs.subcommands == Subcommands::fuzz || (needs.hosted && !protocol.empty()))
    return "lockstep-fuzz" + protocol;
  return needs.hosted ? "lockstep-run-hosted" : "lockstep-run" + protocol;
}

}  // namespace lockstep::sim
