#include "sim/program/fuzz/stored_scenario.hpp"

#include <algorithm>
#include <optional>
#include <set>
#include <utility>

#include "sim/program/fuzz/generation.hpp"
#include "sim/program/fuzz/subject.hpp"
#include "sim/scenario/fault_bound.hpp"
#include "sim/scenario/generated.hpp"
#include "sim/scenario/parse.hpp"
#include "sim/scenario/protocol_description.hpp"
#include "sim/scenario/read_files.hpp"
#include "sim/search/fuzz/anchor.hpp"
#include "sim/search/fuzz/declared_limits.hpp"
#include "sim/search/fuzz/draw_programs.hpp"
#include "sim/search/fuzz/shrink_limits.hpp"
#include "sim/world/random_faults/draw_treason.hpp"
#include "sim/world/random_faults/owed.hpp"
#include "sim/world/registry.hpp"

namespace lockstep::sim {
namespace {

constexpr const char* corpus_source = "Stored by lockstep fuzz --corpus";
constexpr std::string_view subject_entry = " [subject: ";  // the last entry of the source

// The file that the campaign tests, relative to `folder`. Empty for a built-in protocol.
std::string subject_path(const CampaignPlan& plan, const std::filesystem::path& folder) {
  const std::string& program = protocol_named(plan.protocol).format.program;
  const std::string& file = program.empty() ? plan.programs : program;
  if (file.empty()) return "";
  return std::filesystem::absolute(file).lexically_normal().lexically_relative(
      std::filesystem::absolute(folder).lexically_normal());
}

// Earlier releases wrote no entry, but their findings have the path of the protocol.
std::string stored_subject_path(const Json& scenario) {
  const auto text = [&](const char* key) {
    return scenario.contains(key) && scenario[key].is_string() ? scenario.value(key, "") : "";
  };
  const std::string source = text("source");
  if (!source.starts_with(corpus_source)) return "";
  const std::size_t entry = source.find(subject_entry);
  if (entry == source.npos) return text("protocol");
  const std::size_t from = entry + subject_entry.size();
  return source.substr(from, source.size() - from - 1);
}

std::string excess_entry(const std::string& excess) { return " [exceeds: " + excess + "]"; }

std::set<std::string> exceeded_assumptions(const Json& json, const Scenario& scenario) {
  const Protocol& protocol = protocol_named(scenario.protocol);
  if (protocol.format.definition == nullptr || !protocol.attacks) return {};
  std::set<std::string> excesses = beyond_declaration(json, protocol);
  const hosted::Fuzzing& fuzzing = protocol.format.definition->description().fuzzing;
  if (scenario.nodes > fuzzing.max_nodes)
    excesses.insert(std::to_string(scenario.nodes) + " nodes");
  if (find_kind(*protocol.attacks, FaultType::delay->key) == nullptr &&
      longest_message(scenario, true) > std::max(fuzzing.timescale, fuzzing.latency))
    excesses.insert("slow links");
  if (!FaultBound(scenario).allows(traitors_in(scenario))) excesses.insert("too many traitors");
  return excesses;
}

// A liveness deadline that is shorter than the protocol promises.
struct ShortDeadline {
  std::string key;
  Duration stored;
  std::optional<Duration> promised;  // none if the scenario requires no progress
};

Duration duration_under(const Json& json, const std::string& key) {
  return parse_duration(json.at(pointer_to(key)).get<std::string>()).value();
}

std::vector<ShortDeadline> short_deadlines(const Json& json, Scenario scenario) {
  scenario.workload.stop.reset();  // it moves with the deadline
  std::vector<ShortDeadline> deadlines;
  if (subject_of(json).keeps_expectations) return deadlines;
  for (const auto& [key, owed] : {std::pair{"expect.recovers_within", &owed_within},
                                  std::pair{"calm.progress_within", &progress_owed_within}}) {
    if (!json.contains(pointer_to(key))) continue;
    const ShortDeadline deadline{key, duration_under(json, key), owed(scenario)};
    if (!deadline.promised || *deadline.promised > deadline.stored) deadlines.push_back(deadline);
  }
  return deadlines;
}

void relax_deadline(Json& json, const ShortDeadline& deadline) {
  const Json::json_pointer place = pointer_to(deadline.key);
  if (!deadline.promised) {
    json[place.parent_pointer()].erase(place.back());
    json[place.parent_pointer()].erase("steady");
    json.erase("until");
    return;
  }
  json[place] = to_text(*deadline.promised);
  // The clients run up to the deadline, and the liveness rules get the same time after that.
  const Duration more = *deadline.promised - deadline.stored;
  for (const auto& [key, times] : {std::pair{"workload.stop", 1}, std::pair{"duration", 2}}) {
    if (json.contains(pointer_to(key)))
      json[pointer_to(key)] = to_text(duration_under(json, key) + more * times);
  }
}

Scenario parse_without_removed_settings(Json scenario, const ProtocolFormat& format,
                                        const std::string& file) {
  try {
    return read_generated(file, scenario);
  } catch (const ScenarioError&) {
    if (format.definition == nullptr || !scenario["config"].is_object()) throw;
  }
  Json config = Json::object();
  for (const hosted::Field& setting : format.definition->description().settings) {
    if (scenario["config"].contains(setting.name))
      config[setting.name] = scenario["config"][setting.name];
  }
  scenario["config"] = std::move(config);
  return read_generated(file, scenario);
}

void require_allowed_faults(const Json& scenario, const FaultModel& model,
                            const std::string& file) {
  if (!model.is_narrowed()) return;
  Draft draft = draft_of(scenario);
  model.confine(draft, true);
  const Json confined = written_scenario(std::move(draft));
  for (const char* key : {"faults", "rounds"}) {
    if (scenario.contains(key) && confined.value(key, Json()) != scenario[key])
      throw ScenarioError(file, {}, key, "the campaign's key 'fuzz' does not allow all of them");
  }
}

// The programs are those of the campaign's file, so that a correction in it takes effect.
Json with_current_programs(Json scenario, const CampaignPlan& plan, const std::string& file) {
  const Json stored = scenario.value("config", Json::object());
  for (const char* key : {"config", "servers", "expect"}) {
    scenario.erase(key);
    if (plan.base->contains(key)) scenario[key] = plan.base->at(key);
  }
  // The times of the stored faults depend on these keys.
  for (const char* key : {"times_from", "breaks"}) {
    if (!subject_of(plan).has_phases) break;
    scenario["config"].erase(key);
    if (stored.contains(key)) scenario["config"][key] = stored[key];
  }
  if (const std::string kind = forbidden_fault(scenario, *plan.base); !kind.empty())
    throw ScenarioError(file, {}, "faults", "fuzz.faults does not allow " + in_quotes(kind));
  return without_particulars(std::move(scenario));
}

}  // namespace

Json stored_scenario(Json scenario, const CampaignPlan& plan, const std::filesystem::path& folder) {
  const Scenario parsed = read_generated(plan.protocol, scenario);
  std::string source = corpus_source;
  for (const std::string& excess : exceeded_assumptions(scenario, parsed))
    source += excess_entry(excess);
  for (const ShortDeadline& deadline : short_deadlines(scenario, parsed))
    source += excess_entry(deadline.key);
  if (const std::string subject = subject_path(plan, folder); !subject.empty())
    source += std::string(subject_entry) + subject + "]";
  scenario["source"] = source;
  return put_down(std::move(scenario), plan.written, folder / "stored.json");
}

StoredFor stored_for(const Json& scenario, const CampaignPlan& plan,
                     const std::filesystem::path& folder) {
  const std::string own = subject_path(plan, folder), stored = stored_subject_path(scenario);
  if (own.empty() || stored == own) return StoredFor::this_subject;
  const auto from_folder = [&](const std::string& path) {
    return std::filesystem::absolute(folder / path).lexically_normal();
  };
  std::error_code missing;
  if (!std::filesystem::is_regular_file(from_folder(stored), missing)) return StoredFor::unknown;
  return std::filesystem::equivalent(from_folder(stored), from_folder(own), missing)
             ? StoredFor::this_subject
             : StoredFor::another_subject;
}

bool has_lost_subject(const Json& scenario, const CampaignPlan& plan,
                      const std::filesystem::path& folder) {
  const std::string stored = stored_subject_path(scenario);
  const bool is_file = stored.find('/') != stored.npos;
  if (stored.empty() || is_file == subject_path(plan, folder).empty()) return false;
  if (is_file) return stored_for(scenario, plan, folder) != StoredFor::another_subject;
  return std::ranges::none_of(protocols(),
                              [&](const Protocol& one) { return one.format.name == stored; });
}

Json restored_scenario(Json scenario, const CampaignPlan& plan, const std::string& file) {
  if (!scenario.is_object()) throw ScenarioError(file, {}, "top level", "expected an object");
  const bool is_foreign = stored_for(scenario, plan, std::filesystem::path(file).parent_path()) ==
                          StoredFor::another_subject;
  const ProtocolFormat& format = protocol_named(plan.protocol).format;
  scenario["protocol"] = format.program.empty() ? format.name : format.program;
  const std::string source = scenario["source"].is_string() ? scenario.value("source", "") : "";
  const bool is_generated = source.starts_with(corpus_source);
  scenario.erase("source");
  if (subject_of(plan).needs_scenario_file)
    scenario = with_current_programs(std::move(scenario), plan, file);
  if (scenario.contains("expect") && scenario["expect"].is_object()) {
    for (const char* key : {"violates", "ignore"}) scenario["expect"].erase(key);
  }
  if (is_generated && !plan.base) scenario.erase("limits");  // today's declaration replaces them
  const Scenario parsed = is_generated ? parse_without_removed_settings(scenario, format, file)
                                       : read_generated(file, scenario);
  require_loop(parsed);
  scenario = anchored(Json::parse(parsed.resolved), file);
  if (!plan.settings.ignored.empty()) scenario["expect"]["ignore"] = plan.settings.ignored;
  if (!is_generated) return scenario;
  const auto is_new = [&](const std::string& excess) {
    return is_foreign || source.find(excess_entry(excess)) == source.npos;
  };
  for (const std::string& excess : exceeded_assumptions(scenario, parsed)) {
    if (!is_new(excess)) continue;
    throw ScenarioError(file, {}, "protocol",
                        "its fuzzer settings no longer allow " + in_quotes(excess));
  }
  for (const ShortDeadline& deadline : short_deadlines(scenario, parsed)) {
    if (is_new(deadline.key)) relax_deadline(scenario, deadline);
  }
  if (!subject_of(plan).needs_scenario_file)
    require_allowed_faults(scenario, fault_model_of(plan), file);
  scenario = with_declared_limits(std::move(scenario), format);
  (void)parse_scenario(file, scenario.dump());  // a mistake here must not become a finding
  return scenario;
}

}  // namespace lockstep::sim
