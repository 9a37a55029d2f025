// list: the scenarios there are, each with its title.
#include <fmt/core.h>

#include <algorithm>
#include <filesystem>

#include "sim/base/file_extension.hpp"
#include "sim/program/common/exit_codes.hpp"
#include "sim/program/words.hpp"
#include "sim/scenario/document.hpp"
#include "sim/scenario/parse.hpp"
#include "sim/scenario/suggest.hpp"
#include "sim/world/registry.hpp"
#include "sim/world/rule_descriptions.hpp"

namespace lockstep::sim {
namespace fs = std::filesystem;
namespace {

// Only a study's folder may give its figures any name that begins with "figure".
bool is_figure(const std::filesystem::path& file) {
  const std::string name = file.filename().string();
  return name == "figure.json" || name.starts_with("figure_of_") ||
         (name.starts_with("figure") && exists(file.parent_path() / "scenario.json"));
}

std::vector<fs::path> scenarios_below(const std::string& folder) {
  std::vector<fs::path> files;
  for (const auto& entry : fs::recursive_directory_iterator(folder)) {
    const std::string name = entry.path().filename().string();
    if (entry.is_regular_file() && has_extension(entry.path().string(), ".json") &&
        !has_extension(name, ".schema.json") && !is_figure(entry.path()) &&
        entry.path().parent_path().filename() != "platforms")
      files.push_back(entry.path());
  }
  std::sort(files.begin(), files.end());
  return files;
}

int list(const std::string& folder) {
  if (!fs::is_directory(folder))
    throw ScenarioError(folder, {}, "top level",
                        "not a folder; name one that holds scenario files");
  int code = exit_pass;
  for (const auto& file : scenarios_below(folder)) {
    try {
      fmt::print("{:<48} {}\n", file.string(), load_scenario(file.string()).title);
    } catch (const ScenarioError& error) {
      fmt::print(stderr, "{}\n", error.what());
      code = exit_bad_scenario;
    }
  }
  return code;
}

struct ListFlags {
  std::optional<std::string> folder, protocol;
  bool rules = false, json = false;
};

Json rule_json(const ProtocolFormat& format, const std::string& name) {
  Json item{{"name", name}};
  describe_rule(name, {&format}, item);
  if (const RuleSpec* const rule = find_rule(format, name)) {
    item["premise"] = std::string(rule->premise.text);
    item["general"] = !rule->needs_signs() || rule->premise.signs.empty();
  }
  return item;
}

void print_rules(const ProtocolFormat& format) {
  fmt::print("{}:\n", format.name);
  for (const std::string& name : format.rules) {
    const RuleSpec* const rule = find_rule(format, name);
    fmt::print("{}", rule != nullptr ? rule_line(*rule) : "  " + name + "\n");
  }
}

int list_rules(const ListFlags& flags) {
  if (flags.folder) throw BadUsage("--rules takes no folder; choose a protocol with --protocol");
  std::vector<std::string> names = protocol_names();
  if (flags.protocol) {
    if (std::ranges::count(names, *flags.protocol) == 0) {
      throw BadUsage(fmt::format("--protocol: there is no protocol '{}'; {}", *flags.protocol,
                                 suggestion(*flags.protocol, names)));
    }
    names = {*flags.protocol};
  }
  Json all = Json::object();
  for (const std::string& name : names) {
    const ProtocolFormat& format = format_named(name);
    if (!flags.json) print_rules(format);
    for (const std::string& rule : format.rules) all[name].push_back(rule_json(format, rule));
  }
  if (flags.json) fmt::print("{}\n", all.dump());
  return exit_pass;
}

}  // namespace

Word list_word() {
  Word word("list",
            "List the scenarios in a folder and its subfolders, with their titles, or the rules of "
            "the protocols.");
  auto& flags = word.keep<ListFlags>();
  word.argument("[FOLDER]", flags.folder, "folder to search (default: scenarios)");
  word.flag("--rules", flags.rules, "list each protocol's rules, and what they require");
  word.flag("--protocol NAME", flags.protocol,
            "with --rules: list only the rules of this protocol");
  word.flag("--json", flags.json, "with --rules: print one JSON object");
  word.runs([&] {
    if (flags.rules) return list_rules(flags);
    if (flags.protocol || flags.json)
      throw BadUsage("--protocol and --json apply only to the list of rules; add --rules");
    return list(flags.folder.value_or("scenarios"));
  });
  return word;
}

}  // namespace lockstep::sim
