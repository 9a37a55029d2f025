#include "sim/program/fuzz/campaign_remarks.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cstdlib>
#include <functional>
#include <utility>

#include "core/text/one_line.hpp"
#include "sim/hosted/administration/requests.hpp"
#include "sim/hosted/declared_limits.hpp"
#include "sim/hosted/fuzzing.hpp"
#include "sim/program/fuzz/generation.hpp"
#include "sim/program/fuzz/subject.hpp"
#include "sim/scenario/fault_spec.hpp"
#include "sim/scenario/fault_traits.hpp"
#include "sim/scenario/file_workload.hpp"
#include "sim/scenario/protocol_description.hpp"
#include "sim/scenario/read_files.hpp"
#include "sim/world/idle_remarks.hpp"
#include "sim/world/random_faults/draw_treason.hpp"
#include "sim/world/registry.hpp"
#include "sim/world/run_remarks.hpp"

namespace lockstep::sim {
namespace {

constexpr RemarkKind no_request_made{"no_request"};
constexpr RemarkKind no_message_received{"no_message"};
constexpr RemarkKind no_faulty_node{"no_faulty_node"};
constexpr RemarkKind mostly_undecided{"mostly_undecided"};
constexpr RemarkKind unfuzzed_request{"unfuzzed_request"};
constexpr RemarkKind no_workload{"no_workload"};
constexpr RemarkKind unused_limit{"unused_limit"};
constexpr RemarkKind healed_setting{"healed_setting", Severity::note};

// What strict mode requires, by the kind of remark that says that it is missing.
constexpr std::pair<RemarkKind, const char*> strict_requirements[] = {
    {no_request_made, "a request in some run"},
    {no_message_received, "a message between the nodes in some run"},
    {no_faulty_node, "a traitor, a twin or an adversary in some run"},
    {mostly_undecided, "a verdict in at least half of the runs"}};

std::uint64_t runs_and_replays(const CampaignResult& result) {
  return result.runs + result.replays;
}

// Null if the campaign does not see the steps that it describes.
const hosted::Description* description_of(const CampaignPlan& plan) {
  const auto& definition = protocol_named(plan.protocol).format.definition;
  return definition && subject_of(plan).shows_steps ? &definition->description() : nullptr;
}

bool lacks_requests(const CampaignPlan& plan, const CampaignResult& result) {
  const hosted::Description* const description = description_of(plan);
  if (description == nullptr || description->requests.empty() ||
      result.never_seen.has_seen_any("requests") || result.judged.operations.value_or(0) > 0)
    return false;
  const auto is_request = [](const std::string& name) {
    return name == hosted::membership || name == hosted::transfers || name == hosted::compaction;
  };
  const bool user_chooses_requests = (plan.base && !plan.kept) || plan.byzzfuzz ||
                                     std::ranges::any_of(plan.strategies.without, is_request);
  return result.messages == 0 || !user_chooses_requests;
}

// The variations of a file keep its workload, whereas other campaigns generate one.
bool lacks_workload(const CampaignPlan& plan, const CampaignResult& result) {
  const Protocol& protocol = protocol_named(plan.protocol);
  const ProtocolFormat& format = protocol.format;
  if (!protocol.attacks || !protocol.attacks->draws_clients) return false;
  return plan.base && !plan.base->contains("workload") && !plan.byzzfuzz && !format.definition &&
         subject_of(plan).shows_steps && (format.has_clients || takes_file_workload(format)) &&
         result.judged.operations.value_or(0) == 0;
}

// A single node, or a protocol that declares no message, rightly sends nothing.
bool lacks_messages(const CampaignPlan& plan, const CampaignResult& result) {
  if (!result.never_seen.has_seen_any(NeverSeen::several_nodes)) return false;
  if (const hosted::Description* const description = description_of(plan))
    return !description->messages.empty() && !result.never_seen.has_seen_any("messages");
  return result.messages == 0 && result.judged.operations.value_or(0) == 0;
}

bool lacks_faulty_nodes(const CampaignPlan& plan, const CampaignResult& result) {
  const Protocol& protocol = protocol_named(plan.protocol);
  // The built-in protocols do not all have a Byzantine declaration.
  const bool is_byzantine =
      protocol.format.byzantine || (protocol.attacks && find_kind(*protocol.attacks, "twins"));
  if (!is_byzantine || result.never_seen.has_seen_any(NeverSeen::faulty_nodes)) return false;
  const FaultModel model = fault_model_of(plan);
  const bool are_left_out =
      (model.excludes(FaultType::traitor) || model.excludes(FaultType::twins)) &&
      !model.allows(FaultType::traitor) && !model.allows(FaultType::twins);
  return !are_left_out && !plan.ignores_traitors && !(plan.byzzfuzz && plan.byzzfuzz->changed == 0);
}

std::string remedy_for_faulty_nodes(const CampaignPlan& plan) {
  if (plan.base && protocol_named(plan.protocol).attacks->chooses_culprits) {
    return fmt::format(
        "add one to the scenario, whose variations add none, fuzz {} without a file, or pass "
        "--ignore {}",
        plan.protocol, faulty_nodes_name);
  }
  const FaultModel model = fault_model_of(plan);
  return fmt::format("{}, or pass --ignore {}",
                     model.allows(FaultType::traitor) || model.allows(FaultType::twins)
                         ? "allow enough nodes for one to be faulty, try more seeds"
                         : "add 'traitor' and 'twins' to the faults in its fuzzer settings",
                     faulty_nodes_name);
}

// What a campaign without findings has left untested.
Remarks gaps_of(const CampaignPlan& plan, const CampaignResult& result) {
  Remarks gaps;
  if (result.findings > 0 || result.runs == 0) return gaps;
  if (lacks_requests(plan, result)) {
    gaps.add(no_request_made,
             "no node got a request; check that the fuzzer can generate one, or try more seeds");
  }
  if (lacks_workload(plan, result)) {
    gaps.add(no_workload,
             "the scenario has no workload, so no run tested the service under load; add the key "
             "'workload' to its file");
  }
  if (lacks_messages(plan, result)) {
    gaps.add(no_message_received,
             "no node received a message; check that a start, a timer or a request makes a node "
             "send one");
  }
  if (lacks_faulty_nodes(plan, result)) {
    gaps.add(no_faulty_node, "the Byzantine protocol met no traitor, twin or adversary; " +
                                 remedy_for_faulty_nodes(plan));
  }
  gaps = in_runs(gaps, runs_and_replays(result));
  if (result.undecided * 2 <= result.runs) return gaps;
  Remarks undecided;
  undecided.add(mostly_undecided,
                "the verdict was undecided, so most of the campaign tested too little; remove the "
                "cause that it gives for the first of these runs");
  return gaps += in_runs(undecided, result.undecided);
}

void warn_of_unfuzzed_requests(const CampaignPlan& plan, Remarks& remarks) {
  const hosted::Description* const description = description_of(plan);
  if (description == nullptr || (plan.base && !plan.kept)) return;
  for (const hosted::PayloadType& request : description->requests) {
    const std::string* const argument = hosted::argument_without_values(request);
    if (argument == nullptr) continue;
    remarks.add(unfuzzed_request,
                fmt::format("the request '{}' is not fuzzed; give its field '{}' a default or "
                            "example values",
                            request.name, *argument),
                request.name);
  }
}

// The limits of the protocol, the scenario file and --set.
Json limits_of(const CampaignPlan& plan) {
  const hosted::Description* const description = description_of(plan);
  Json limits = description != nullptr ? hosted::declared_limits(*description) : Json();
  if (plan.written.contains("limits")) limits.update(plan.written["limits"]);
  Document fixed(plan.protocol, Json::object(), {});
  for (const auto& [path, value] : plan.settings.overrides) {
    if (path.starts_with("limits")) fixed.set(path, value);
  }
  if (fixed.json().contains("limits")) limits.update(fixed.json()["limits"]);
  return limits;
}

// The kinds of fault that take a node down. The first one is the one to suggest.
std::vector<std::string_view> faults_that_crash() {
  std::vector<std::string_view> kinds{"crash"};
  for (const FaultTraits& row : fault_table()) {
    const FaultSpec* const spec = find_fault_spec(row.key);
    if (row.family == FaultTraits::Family::crash ||
        (spec != nullptr && includes(spec->aftermath.undone_by, Remedy::restart)))
      kinds.push_back(row.key);
  }
  return kinds;
}

void warn_of_unused_limits(const CampaignPlan& plan, Remarks& remarks) {
  static const std::vector<std::string_view> crashes = faults_that_crash();
  static const std::pair<const char*, std::vector<std::string_view>> limited_faults[] = {
      {"max_drift", {"clock"}},      {"max_jump", {"clock"}}, {"max_skew", {"clock"}},
      {"max_pause", {"pause"}},      {"max_down", crashes},   {"max_crashed", crashes},
      {"recovery_time", {"restart"}}};
  const Json limits = limits_of(plan);
  const FaultModel model = fault_model_of(plan);
  // The user knows about a fault that the key `fuzz` leaves out.
  const auto is_declared = [&](std::string_view kind) {
    return model.allows(kind) || model.excludes(kind);
  };
  for (const auto& [limit, faults] : limited_faults) {
    if (!limits.contains(limit) || std::ranges::any_of(faults, is_declared)) continue;
    // A limit of zero agrees with the absence of the fault.
    if (limits[limit].is_string() &&
        std::strtod(limits[limit].get<std::string>().c_str(), nullptr) == 0)
      continue;
    remarks.add(unused_limit,
                fmt::format("the limit {} has no effect, because the campaign's faults lack '{}'; "
                            "add that fault, or leave the limit out",
                            limit, faults.front()),
                limit);
  }
}

void note_healed_settings(const CampaignPlan& plan, Remarks& remarks) {
  const auto is_set = [&](std::string_view key) {
    return std::ranges::contains(plan.settings.overrides, key,
                                 [](const auto& one) -> std::string_view { return one.first; });
  };
  if (is_set("faults")) return;
  for (const char* key : {"network.loss", "network.duplicate", "network.reorder"}) {
    if (!is_set(key)) continue;
    remarks.add(healed_setting,
                fmt::format("{} held only until a generated 'heal', if the run had one; to test "
                            "progress while it lasts, use a sweep",
                            key),
                key);
  }
}

bool is_fixed_by_user(const CampaignPlan& plan, const std::string& key) {
  return plan.written.contains(pointer_to(key)) ||
         std::ranges::any_of(plan.settings.overrides, [&](const auto& one) {
           return one.first.starts_with(key) || key.starts_with(one.first + ".");
         });
}

// "recovery (230), linearizability (12) and 4 more", with the numbers of runs.
std::string partly_judged_checks(const CheckList& checks) {
  constexpr std::size_t most_named = 3;
  std::vector<std::pair<std::uint64_t, std::string>> partly;
  for (const auto& [name, entry] : checks.entries()) {
    if (entry.judged > 0 && entry.not_judged > 0 && !entry.waived)
      partly.emplace_back(entry.not_judged, text::one_line(name));
  }
  std::ranges::stable_sort(partly, std::greater(), [](const auto& one) { return one.first; });
  std::vector<std::string> named;
  for (std::size_t i = 0; i < std::min(most_named, partly.size()); ++i)
    named.push_back(fmt::format("{} ({})", partly[i].second, partly[i].first));
  const std::size_t more = partly.size() - named.size();
  return fmt::format("{}{}", fmt::join(named, ", "),
                     more > 0 ? fmt::format(" and {} more", more) : "");
}

}  // namespace

Remarks remarks_of(const CampaignPlan& plan, const CampaignResult& result) {
  Remarks of_plan = plan.remarks;
  warn_of_unfuzzed_requests(plan, of_plan);
  warn_of_unused_limits(plan, of_plan);
  note_healed_settings(plan, of_plan);
  Remarks all = result.remarks;
  all += in_runs(of_plan, runs_and_replays(result));
  return all += gaps_of(plan, result);
}

Remarks remarks_for_user(const CampaignPlan& plan, const CampaignResult& result) {
  const bool has_own_faults = std::ranges::any_of(
      plan.settings.overrides, [](const auto& one) { return one.first == "faults"; });
  Json kept = Json::array();
  for (const Json& remark : remarks_of(plan, result).json()) {
    const auto kind = remark.at("kind").get<std::string>();
    if ((concerns_idle_fault(kind) && !has_own_faults) || kind == idle_group.name) continue;
    if (kind == isolated_peers.name) continue;  // `no_message` says this of a whole campaign
    // It is normal that a notice is missing from some of the generated runs.
    if (kind == notice_never_emitted.name && remark.at("runs").get<std::uint64_t>() < result.runs)
      continue;
    // A fixed key that some of the generated scenarios use has an effect.
    if (kind == unused_key.name &&
        (remark.at("runs").get<std::uint64_t>() < result.runs ||
         !is_fixed_by_user(plan, remark.at("subject").get<std::string>())))
      continue;
    kept.push_back(remark);
  }
  return Remarks::from_json(kept);
}

std::vector<std::string> remark_lines(const CampaignPlan& plan, const CampaignResult& result,
                                      bool verbose) {
  const Remarks all = remarks_of(plan, result);
  if (verbose) return all.lines(runs_and_replays(result));
  const Remarks shown = remarks_for_user(plan, result);
  std::vector<std::string> lines = shown.lines(runs_and_replays(result));
  if (result.findings > 0) return lines;
  std::vector<std::string> clauses;
  // A campaign with few runs prints a warning for each of these checks.
  if (const std::string names = partly_judged_checks(result.checks);
      !names.empty() && !has_few_runs(plan))
    clauses.push_back("did not check " + names);
  if (shown != all) clauses.emplace_back("had generated faults or settings without effect");
  if (!clauses.empty())
    lines.push_back(fmt::format("note: some runs {}; see --verbose", fmt::join(clauses, ", or ")));
  return lines;
}

std::string objection_to_idle_campaign(const CampaignPlan& plan, const CampaignResult& result) {
  const Remarks gaps = gaps_of(plan, result);
  std::vector<std::string> missing;
  for (const auto& [kind, requirement] : strict_requirements) {
    if (gaps.contains(kind)) missing.emplace_back(requirement);
  }
  return missing.empty() ? ""
                         : fmt::format("strict mode requires {}", fmt::join(missing, ", and "));
}

}  // namespace lockstep::sim
