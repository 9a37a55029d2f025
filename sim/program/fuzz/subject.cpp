#include "sim/program/fuzz/subject.hpp"

#include <algorithm>
#include <filesystem>
#include <optional>
#include <string>
#include <utility>

#include "sim/program/common/own_command.hpp"
#include "sim/program/fuzz/generation.hpp"
#include "sim/program/fuzz/programs.hpp"
#include "sim/program/words.hpp"
#include "sim/scenario/parse.hpp"
#include "sim/scenario/protocol_description.hpp"
#include "sim/scenario/read_files.hpp"
#include "sim/search/fuzz/anchor.hpp"
#include "sim/search/fuzz/draw_programs.hpp"
#include "sim/world/registry.hpp"

namespace lockstep::sim {
namespace {

bool is_key_of(std::initializer_list<std::string_view> keys, std::string_view key) {
  return std::ranges::count(keys, key) > 0;
}

std::string top_key(const std::string& path) { return path.substr(0, path.find_first_of(".[")); }

Json value_of_setting(const std::string& text) {
  Document document("--set", Json::object(), {});
  document.set("value", text);
  return document.json().at("value");
}

const ProtocolFormat& format_to_fuzz(const std::string& protocol) {
  if (!names_program(protocol)) return protocol_named(protocol).format;
  if (!std::filesystem::is_regular_file(protocol))
    throw BadUsage("PROTOCOL: there is no file '" + protocol + "'; check the path");
  try {
    return protocol_in(protocol).format;
  } catch (const std::runtime_error& error) {
    throw ScenarioError(protocol, {}, "protocol", error.what());
  }
}

Overrides read_overrides(const FuzzFlags& flags) {
  Overrides overrides = overrides_from(flags.protocol, flags.settings, std::nullopt);
  for (const auto& [path, value] : overrides) {
    if (path == "seed") throw BadUsage("--set seed: each run has its own seed; use --seeds");
    if (path == "protocol" || path.starts_with("sweep"))
      throw BadUsage("--set " + path + ": a campaign cannot change this key; leave it out");
  }
  return overrides;
}

// Whether every generated scenario behaves as if it had the value already.
bool is_in_force(const Protocol& protocol, const std::string& path, const Json& value) {
  static const Json defaults{{"ties", "planned"},
                             {"doubled", Json::array()},
                             {"disk.lies", false},
                             {"network.checksum", true},
                             {"network.queues", true},
                             {"network.headers", false},
                             {"network.full_signatures", false}};
  if (defaults.contains(path)) return value == defaults[path];
  if (path == "expect.linearizable") return value == true && protocol.attacks->linearizable;
  if (path != "expect.recovers_within" || !protocol.format.definition || !value.is_string())
    return false;
  const auto& declared = protocol.format.definition->description().fuzzing.recovers_within;
  return declared && parse_duration(value.get<std::string>()) == declared;
}

// A value replaces an earlier one. `expect` and `limits` are set key by key, because the generated
// deadlines and the declared limits must stay.
void fix_value(const std::string& path, const std::string& text, CampaignPlan& plan,
               Overrides& fixed) {
  const Json value = value_of_setting(text);
  if (is_key_of({"expect", "limits"}, path) && value.is_object()) {
    for (const auto& [key, part] : value.items())
      fix_value(path + "." + key, part.dump(), plan, fixed);
    return;
  }
  std::erase_if(fixed, [&](const auto& one) { return one.first == path; });
  const bool amends =
      std::ranges::any_of(fixed, [&](const auto& one) { return one.first == top_key(path); });
  if (path == "expect.strict" && value.is_boolean()) {
    plan.strict = value.get<bool>();
  } else if (amends || !is_in_force(protocol_named(plan.protocol), path, value)) {
    fixed.emplace_back(path, text);
  }
}

// Fixes the values that describe the system and its promise, but not the course of one run.
Overrides values_of_system(const Json& scenario, CampaignPlan& plan) {
  Json system = without_particulars(scenario);
  if (scenario.contains("fuzz")) system["fuzz"] = scenario["fuzz"];
  Overrides fixed;
  for (const char* key : {"nodes", "topology", "config", "setup", "servers", "processors",
                          "doubled", "ties", "budget", "limits", "fuzz"}) {
    if (system.contains(key)) fix_value(key, system[key].dump(), plan, fixed);
  }
  for (const char* part : {"kinds", "network", "disk", "workload", "expect"}) {
    for (const auto& [key, value] : system[part].items()) {
      if (!is_key_of(
              {"recovers_within", "steady", "rate", "think", "timeout", "attempt_timeout",
               "backoff", "start", "stop", "warm_up", "window", "preload", "operations", "script"},
              key) ||
          part == std::string_view("kinds"))
        fix_value(part + ("." + key), value.dump(), plan, fixed);
    }
  }
  return fixed;
}

// A scenario that describes a run has one cluster, also where it relies on defaults. Its own
// configuration may be correct only with its latencies.
Json with_cluster_defaults(Json scenario, const Scenario& parsed) {
  for (const NodeKind& kind : parsed.kinds) scenario["kinds"][kind.name] = kind.count;
  scenario["nodes"] = parsed.nodes;
  scenario.emplace("config", Json::object());
  const auto& settings = parsed.format->definition->description().settings;
  const auto is_default = [&](const hosted::Field& field) {
    return scenario["config"].contains(field.name) &&
           scenario["config"][field.name] == Json::parse(field.otherwise, nullptr, false);
  };
  if (std::cmp_equal(std::ranges::count_if(settings, is_default), scenario["config"].size()))
    return scenario;
  scenario["network"].emplace("latency", parsed.network.regions ? "0 s" : "1 ms");
  return scenario;
}

// Null if the file is valid only with the settings.
Json file_without_settings(const std::string& file) {
  try {
    return Json::parse(load_scenario(file).resolved);
  } catch (const ScenarioError&) {
    return nullptr;  // loading it with the settings reports the mistakes that remain
  }
}

bool describes_no_run(const Json& scenario) {
  for (const auto& [key, value] : scenario.items()) {
    if (!is_key_of({"format", "title", "why", "source", "protocol", "seed", "nodes", "kinds",
                    "fuzz", "limits", "expect"},
                   key))
      return false;
  }
  return scenario.is_object();
}

void take_protocol(const Overrides& given, CampaignPlan& plan) {
  Overrides& fixed = plan.settings.overrides;
  fixed = values_of_system(plan.written, plan);
  for (const auto& [path, text] : given) fix_value(path, text, plan, fixed);
  if (!fault_model_of(plan).is_narrowed())
    std::erase_if(fixed, [](const auto& one) { return top_key(one.first) == "fuzz"; });
}

void take_scenario(const std::string& file, const Scenario& base, const Overrides& given,
                   CampaignPlan& plan) {
  require_loop(base);
  plan.written = Json::parse(base.resolved);
  plan.base = anchored(plan.written, file);
  if (plan.base->contains("expect")) (*plan.base)["expect"].erase("strict");  // not of single runs
  (void)FaultModel(protocol_named(plan.protocol), plan.written, file);
  // The base has the values already, but its variations get new expectations.
  for (const auto& [path, text] : given) {
    if (!subject_of(plan).needs_scenario_file && is_key_of({"expect", "calm"}, top_key(path)))
      fix_value(path, text, plan, plan.settings.overrides);
    if (!is_key_of({"expect", "calm", "faults", "duration", "until", "edits"}, top_key(path)))
      plan.set_in_base.emplace_back(path, text);
  }
  plan.strict = base.expect.strict;
}

// Without a description, a protocol has only walks, which start from a variation of the file.
Overrides values_for_guided_runs(const Scenario& base, const Json& unchanged,
                                 const Overrides& given, CampaignPlan& plan) {
  if (!base.format->definition) return {};
  Overrides kept = values_of_system(with_cluster_defaults(*plan.base, base), plan);
  for (const auto& [path, text] : given) {
    const bool sets_pace = is_key_of({"workload.rate", "workload.think", "workload.timeout",
                                      "workload.attempt_timeout", "workload.backoff"},
                                     path);
    if (sets_pace && (unchanged.is_null() ||
                      unchanged.value(pointer_to(path), Json()) != value_of_setting(text)))
      fix_value(path, text, plan, kept);
  }
  return kept;
}

}  // namespace

void read_subject(const FuzzFlags& flags, CampaignPlan& plan) {
  const bool is_file = is_scenario_file(flags.protocol);
  if (is_file && !flags.from.empty())
    throw BadUsage("--from: " + flags.protocol + " is a scenario already; omit the flag");
  const std::string& file = is_file ? flags.protocol : flags.from;
  const Overrides given = read_overrides(flags);
  const Json unchanged = is_file ? file_without_settings(file) : Json();
  const bool is_bare = file.empty() || describes_no_run(unchanged);
  const ProtocolFormat& format = is_file
                                     ? *load_scenario(file, is_bare ? Overrides() : given).format
                                     : format_to_fuzz(flags.protocol);
  plan.protocol = format.name;
  const bool needs_file = subject_of(format).needs_scenario_file;
  if (needs_file) plan.programs = file;
  if (needs_file ? file.empty() : !protocol_named(format.name).attacks)
    throw BadUsage("PROTOCOL: the fuzzer has no generator for " + format.name +
                   "; use run or sweep");
  if (is_bare && !needs_file) {
    plan.written = is_file ? unchanged : Json{{"protocol", flags.protocol}};
    return take_protocol(given, plan);
  }
  const Scenario base = load_scenario(file, given);
  if (base.format != &format) {
    const std::string& own = base.format->program.empty() ? base.protocol : base.format->program;
    const bool names_file = subject_of(*base.format).needs_scenario_file;
    throw ScenarioError(file, {}, "protocol",
                        "is " + own + "; call " + own_command() + " fuzz " +
                            command_argument(names_file ? file : own));
  }
  take_scenario(file, base, given, plan);
  if (is_file && !needs_file) plan.kept = values_for_guided_runs(base, unchanged, given, plan);
}

const Subject& subject_of(const CampaignPlan& plan) {
  return subject_of(protocol_named(plan.protocol).format);
}

}  // namespace lockstep::sim
