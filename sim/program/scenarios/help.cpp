// help: explains a scenario key, a fault, a rule or a metric.
#include "sim/program/scenarios/help.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <map>
#include <optional>
#include <sstream>
#include <utility>

#include "sim/program/common/exit_codes.hpp"
#include "sim/program/scenarios/key_samples.hpp"
#include "sim/program/scenarios/request_descriptions.hpp"
#include "sim/program/scenarios/state_fields.hpp"
#include "sim/program/words.hpp"
#include "sim/scenario/capacities.hpp"
#include "sim/scenario/fault_spec.hpp"
#include "sim/scenario/fault_traits.hpp"
#include "sim/scenario/format_lookup.hpp"
#include "sim/scenario/key_catalog.hpp"
#include "sim/scenario/parse_parts.hpp"
#include "sim/scenario/server_faults.hpp"
#include "sim/scenario/suggest.hpp"
#include "sim/scenario/window_figures.hpp"
#include "sim/world/byzantine/decision_costs.hpp"
#include "sim/world/faults/server_specs.hpp"
#include "sim/world/registry.hpp"

namespace lockstep::sim {
namespace {

// Each topic is an object with "kind", "name", "description", and members that depend on the kind.
class Topics {
 public:
  // Protocols share a topic if it is the same for them. Without a protocol, it applies to all.
  void add(Json topic, const std::string& protocol = {}) {
    const auto [place, is_new] = places_.try_emplace(topic.dump(), all_.size());
    if (is_new) all_.push_back(std::move(topic));
    Json& kept = all_[place->second];
    if (!protocol.empty() && (is_new || kept.contains("protocols")))
      kept["protocols"].push_back(protocol);
  }
  [[nodiscard]] const std::vector<Json>& all() const { return all_; }

 private:
  std::vector<Json> all_;
  std::map<std::string, std::size_t> places_;
};

Json key_topic(const DeclaredKey& key) {
  Json topic{{"kind", "key"},
             {"name", key.path},
             {"description", key.description},
             {"type", key.type},
             {"structured", key.is_structured}};
  if (key.least) topic["minimum"] = *key.least;
  if (key.most) topic["maximum"] = *key.most;
  if (!key.most_in_words.empty()) topic["maximum_in_words"] = key.most_in_words;
  if (!key.words.empty()) topic["choices"] = key.words;
  if (!key.usual.is_null()) topic["default"] = key.usual;
  if (!key.usual_in_words.empty()) topic["default_in_words"] = key.usual_in_words;
  if (!key.example.empty() && key.example != "{}" && key.path != "workload")
    topic["example"] = "`" + key.example + "`";
  if (key.lockstepd_ignores) topic["lockstepd_ignores"] = true;
  if (key.generic_nodes_ignore) topic["generic_nodes_ignore"] = true;
  return topic;
}

void add_key_topics(const ProtocolFormat& format, Topics& topics) {
  // An author's protocol may require settings, which the catalog cannot guess.
  if (!is_built_in(format.name)) return;
  const bool has_workload = format.has_clients || !format.search_strategies.empty();
  for (const DeclaredKey& key :
       declared_keys(parser_tables(), format.name, key_samples(format.name))) {
    const bool of_workload = key.path.starts_with("workload.");
    const bool is_own = of_workload || key.path.starts_with("config.") ||
                        key.path.starts_with("setup.") || needs_program(format.name);
    const bool of_clients = key.path == "workload.clients" || key.path == "workload.placement";
    if ((of_workload && !has_workload) || (of_clients && !format.has_clients)) continue;
    topics.add(key_topic(key), is_own ? format.name : "");
  }
  for (const DeclaredKey& field : state_field_keys(format))
    topics.add(key_topic(field), format.name);
}

Json action_topic(std::string_view key, std::string_view effect, std::string_view example,
                  std::string_view group) {
  Json topic{{"kind", "fault"},
             {"name", "faults." + std::string(key)},
             {"description", std::string(effect)},
             {"group", std::string(group)}};
  if (!example.empty()) topic["example"] = std::string(example);
  return topic;
}

const char* duration_rule(Lasts lasts) {
  return lasts == Lasts::no ? "no" : lasts == Lasts::may ? "optional" : "required";
}

void add_fault_topics(Topics& topics) {
  // In the order of FaultTraits::Family.
  static constexpr std::array families{"network", "process",   "crash",  "disk", "damage",
                                       "clock",   "byzantine", "remedy", "order"};
  const auto add_for_servers = [&](const FaultTraits& fault) {
    Json topic = action_topic(fault.key, fault.effect, fault.example, "programs");
    const FaultSpec* const spec = find_server_spec(fault.key);
    topic["for"] = spec != nullptr ? duration_rule(spec->lasts) : duration_rule(Lasts::may);
    topics.add(std::move(topic), "programs");
  };
  for (const FaultTraits& fault : fault_table()) {
    if (const FaultSpec* const spec = find_fault_spec(fault.key)) {
      Json topic = action_topic(fault.key, fault.effect, fault.example,
                                families.at(static_cast<std::size_t>(fault.family)));
      topic["for"] = duration_rule(spec->lasts);
      topics.add(std::move(topic));
      if (find_server_spec(fault.key) != nullptr) add_for_servers(fault);
    } else if (fault.variant_of.empty()) {
      add_for_servers(fault);
    }
  }
  for (const RequestDescription& request : request_descriptions()) {
    Json topic = action_topic(request.key, request.effect, request.example, "request");
    topic["for"] = duration_rule(Lasts::no);
    topics.add(std::move(topic));
  }
  for (const FaultTraits& fault : server_fault_table()) add_for_servers(fault);
}

void add_rule_topics(const ProtocolFormat& format, Topics& topics) {
  for (const std::string& name : format.rules) {
    const RuleSpec* const rule = find_rule(format, name);
    if (rule == nullptr) continue;
    Json topic{{"kind", "rule"},
               {"name", name},
               {"description", std::string(rule->sentence)},
               {"type", std::string(name_of(rule->kind))}};
    if (!rule->premise.text.empty()) topic["premise"] = std::string(rule->premise.text);
    topics.add(std::move(topic), format.name);
  }
}

void add_metric_topics(const FigureSpecs& metrics, const std::string& protocol, Topics& topics) {
  for (const FigureSpec& metric : metrics) {
    for (const std::string_view name : {metric.name, metric.same_as}) {
      if (name.empty()) continue;
      Json topic{{"kind", "metric"},
                 {"name", std::string(name)},
                 {"description", std::string(metric.meaning) + "."},
                 {"type", std::string(name_of(metric.kind))}};
      if (!unit_of(metric.kind).empty()) topic["unit"] = std::string(unit_of(metric.kind));
      topics.add(std::move(topic), protocol);
    }
  }
}

std::vector<Json> help_topics() {
  Topics topics;
  const std::vector<std::string> protocols = protocol_names();
  // Programs come last, because all of their keys are their own unless a protocol has them too.
  for (const bool of_programs : {false, true}) {
    for (const std::string& name : protocols) {
      if (needs_program(name) == of_programs) add_key_topics(format_named(name), topics);
    }
  }
  add_fault_topics(topics);
  for (const std::string& name : protocols) add_rule_topics(format_named(name), topics);
  for (const FigureSpecs* metrics :
       {&world_figures(), &client_figures(), &window_figures(), &leader_figures(),
        &utilisation_figures(), &byzantine::decision_figures()})
    add_metric_topics(*metrics, "", topics);
  for (const std::string& name : protocols)
    add_metric_topics(format_named(name).figures, name, topics);
  return topics.all();
}

// Turns "[text](page)" into "text (docs/page)", and drops the marks of emphasis.
std::string without_markdown(std::string text) {
  for (std::size_t at = text.find("]("); at != std::string::npos; at = text.find("](", at)) {
    const std::size_t open = text.rfind('[', at);
    if (open == std::string::npos) break;
    text.replace(at, 2, " (docs/").erase(open, 1);
  }
  std::erase_if(text, [](char c) { return c == '`' || c == '*'; });
  return text;
}

void print_indented(const std::string& paragraph) {
  constexpr std::size_t columns = 100;
  std::istringstream words(without_markdown(paragraph));
  std::string line = " ";
  for (std::string word; words >> word; line += " " + word) {
    if (line.size() > 1 && line.size() + word.size() >= columns)
      fmt::print("{}\n", std::exchange(line, " "));
  }
  fmt::print("{}\n", line);
}

void print_topic(const Json& topic) {
  const auto text = [&](const char* member) {
    const Json& value = topic.at(member);
    if (value.is_array())
      return fmt::format("{}", fmt::join(value.get<std::vector<std::string>>(), ", "));
    return value.is_string() ? value.get<std::string>() : value.dump();
  };
  fmt::print("{} ({})\n", fmt::join(topic.at("name").get<std::vector<std::string>>(), ",\n"),
             text("kind"));
  print_indented(text("description"));
  if (topic.contains("type"))
    print_indented("Type: " + text(topic.contains("choices") ? "choices" : "type"));
  if (topic.contains("default")) print_indented("Default: " + topic.at("default").dump());
  static constexpr std::pair<const char*, const char*> labels[] = {{"default_in_words", "Default"},
                                                                   {"minimum", "Minimum"},
                                                                   {"maximum", "Maximum"},
                                                                   {"maximum_in_words", "Maximum"},
                                                                   {"unit", "Unit"},
                                                                   {"example", "Example"},
                                                                   {"for", "Duration (for)"},
                                                                   {"premise", "Checked after"},
                                                                   {"protocols", "Protocols"}};
  for (const auto& [member, label] : labels) {
    if (topic.contains(member)) print_indented(label + (": " + text(member)));
  }
  if (topic.contains("generic_nodes_ignore"))
    print_indented("A run on real nodes ignores this key.");
  else if (topic.contains("lockstepd_ignores"))
    print_indented("A run on lockstepd ignores this key.");
}

// Users need not write the brackets of lists.
std::string without_brackets(std::string path) {
  std::erase_if(path, [](char c) { return c == '[' || c == ']'; });
  return path;
}

std::string topic_name(const Json& topic) {
  return without_brackets(topic.at("name").get<std::string>());
}

// A part of the path in capitals stands for any name, as in "servers.NODE.region".
bool fits_path(std::string_view name, std::string_view path) {
  const std::size_t name_end = name.find('.'), path_end = path.find('.');
  const std::string_view part = path.substr(0, path_end);
  const bool is_free = std::ranges::all_of(part, [](char c) { return c >= 'A' && c <= 'Z'; });
  if (!is_free && part != name.substr(0, name_end)) return false;
  if (name_end == std::string_view::npos || path_end == std::string_view::npos)
    return name_end == path_end;
  return fits_path(name.substr(name_end + 1), path.substr(path_end + 1));
}

// "loss" finds "network.loss" too.
std::vector<Json> topics_named(const std::vector<Json>& topics, const std::string& name) {
  std::vector<Json> found;
  for (const Json& topic : topics) {
    if (fits_path(name, topic_name(topic)) || topic_name(topic).ends_with("." + name))
      found.push_back(topic);
  }
  // The fault `crash` matters more than the key of a round with that name.
  std::stable_partition(found.begin(), found.end(),
                        [](const Json& topic) { return topic.at("kind") == "fault"; });
  return found;
}

void report_unknown_name(const std::vector<Json>& topics, const std::string& name) {
  std::vector<std::string> names;
  for (const Word& subcommand : engine_subcommands()) names.push_back(subcommand.name);
  for (const Json& topic : topics) {
    const std::string whole = topic_name(topic);
    names.insert(names.end(), {whole, whole.substr(whole.rfind('.') + 1)});
  }
  const std::string near(nearest(name, names));
  fmt::print(stderr, "lockstep: no key, fault, rule or metric is named {}; {}\n", in_quotes(name),
             near.empty()
                 ? "'lockstep --help' lists the subcommands, and 'lockstep docs' opens the manual"
                 : "did you mean '" + near + "'?");
}

void print_inner_keys(const std::vector<Json>& topics, const std::string& outer) {
  std::vector<std::string> names;
  for (const Json& topic : topics) {
    const std::string name = topic_name(topic);
    if (!name.starts_with(outer + ".")) continue;
    const std::string inner = name.substr(outer.size() + 1);
    if (inner.find('.') == std::string::npos && std::ranges::count(names, inner) == 0)
      names.push_back(inner);
  }
  if (!names.empty()) print_indented(fmt::format("Keys: {}", fmt::join(names, ", ")));
}

struct HelpFlags {
  std::vector<std::string> words;
  bool json = false;
};

// Topics that differ only in their names, such as the key `who` of many faults, become one.
std::vector<Json> merged_topics(const std::vector<Json>& topics) {
  std::vector<Json> merged;
  std::map<std::string, std::size_t> places;
  for (Json topic : topics) {
    const Json name = std::exchange(topic["name"], Json::array());
    const auto [place, is_new] = places.try_emplace(topic.dump(), merged.size());
    if (is_new) merged.push_back(std::move(topic));
    merged[place->second]["name"].push_back(name);
  }
  return merged;
}

// Returns nothing if there is no such subcommand.
std::optional<int> print_subcommand_help(std::vector<std::string> names) {
  if (names.empty()) names = {"help"};
  Word program("lockstep", "");
  program.words = engine_subcommands();
  const Word* word = &program;
  std::vector<char*> arguments{program.name.data()};
  for (std::string& name : names) {
    const auto inner = std::ranges::find(word->words, name, &Word::name);
    if (inner == word->words.end()) return std::nullopt;
    word = &*inner;
    arguments.push_back(name.data());
  }
  std::string flag = "--help";
  arguments.push_back(flag.data());
  return command_line::start(program, static_cast<int>(arguments.size()), arguments.data());
}

int explain_topic(const HelpFlags& flags) {
  std::string name = without_brackets(fmt::format("{}", fmt::join(flags.words, " ")));
  if (!flags.json) {
    if (const auto code = print_subcommand_help(flags.words)) return *code;
  }
  if (name.ends_with('.')) name.pop_back();
  const std::vector<Json> topics = help_topics();
  const std::vector<Json> found = name.empty() && flags.json ? topics : topics_named(topics, name);
  // This is no failure, because `lockstep help ANYTHING` has always exited with 0.
  if (found.empty()) report_unknown_name(topics, name);
  if (flags.json) {
    fmt::print("{}\n", Json(found).dump());
    return exit_pass;
  }
  const std::vector<Json> merged = merged_topics(found);
  for (const Json& topic : merged) {
    if (&topic != &merged.front()) fmt::print("\n");
    print_topic(topic);
    if (topic.at("kind") == "key" || topic.at("kind") == "fault")
      print_inner_keys(topics, without_brackets(topic.at("name").front().get<std::string>()));
  }
  return exit_pass;
}

}  // namespace

Word help_word() {
  Word word("help", "Explain a subcommand, a scenario key, a fault, a rule or a metric.");
  auto& flags = word.keep<HelpFlags>();
  word.argument("[NAME]", flags.words,
                "for example network.loss, crash, log matching or failover_ms; add a dot to a "
                "key that is also a subcommand, as in fuzz.");
  word.flag("--json", flags.json, "print a JSON list; without NAME, print all that is described");
  word.runs([&] { return explain_topic(flags); });
  return word;
}

}  // namespace lockstep::sim
