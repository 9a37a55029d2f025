#include "sim/program/fuzz/summary.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <filesystem>
#include <sstream>

#include "sim/program/common/repeated_reason.hpp"
#include "sim/program/fuzz/campaign_remarks.hpp"
#include "sim/program/fuzz/code/code_coverage.hpp"
#include "sim/program/fuzz/corpus.hpp"
#include "sim/program/fuzz/crash_points.hpp"
#include "sim/program/fuzz/declared_conditions.hpp"
#include "sim/program/fuzz/fault_effects.hpp"
#include "sim/program/fuzz/growth.hpp"
#include "sim/program/fuzz/programs.hpp"
#include "sim/program/fuzz/strategies.hpp"
#include "sim/program/fuzz/subject.hpp"
#include "sim/program/results/junit.hpp"
#include "sim/scenario/ignored_rules.hpp"
#include "sim/scenario/protocol_description.hpp"
#include "sim/world/registry.hpp"
#include "sim/world/rule_descriptions.hpp"
#include "sim/world/run_remarks.hpp"

namespace lockstep::sim {

static bool is_unanswered(const CheckList::Entry& entry) {
  return entry.gap == CheckList::Gap::unanswered_reads ||
         entry.gap == CheckList::Gap::unanswered_writes;
}

// Empty unless the campaign was to check a service against a model, and no run could. Nobody has to
// ask for linearizability, so a workload without reads or without writes only causes a warning.
static std::string unchecked_model(const CampaignPlan& plan, const CheckList& checks) {
  const ProtocolFormat& format = protocol_named(plan.protocol).format;
  const hosted::Service* const service = hosted::service_of(format);
  if (service == nullptr) return {};
  for (const auto& [rule, entry] : checks.entries()) {
    const auto model = std::ranges::find(service->models, rule, &hosted::ConsistencyModel::rule);
    if (model == service->models.end() || entry.judged > 0 || entry.waived ||
        std::ranges::count(format.liveness_rules, rule) > 0)
      continue;
    if (!model->is_linearizable() || is_unanswered(entry)) return "no run could check " + rule;
  }
  return {};
}

static std::string checks_text(const CampaignPlan& plan, const CampaignResult& result,
                               bool verbose) {
  CheckList shown = result.checks;
  if (shown.entries().empty() && result.runs > 0 && result.findings == 0)
    return "checked: nothing; the protocol declares no checks\n";
  if (!plan.base && plan.settings.overrides.empty()) {
    for (const std::string& rule : plan.settings.ignored) shown.waived(rule, "--ignore");
  }
  // A protocol that promises no progress has made no mistake that deserves a warning.
  const auto recovery = shown.entries().find("recovery");
  if (result.strict || recovery == shown.entries().end() ||
      recovery->second.gap != CheckList::Gap::no_liveness_promise)
    return shown.text(verbose || has_few_runs(plan));
  shown.remove("recovery");
  return shown.text(verbose) + "not checked: liveness (the protocol promises none)\n";
}

std::string why_undecided(const CampaignPlan& plan, const CampaignResult& result) {
  if (result.findings > 0 || result.interrupted) return {};
  if (!result.incomplete.empty()) return result.incomplete;
  if (result.timed_out > 0)
    return fmt::format("timed out: {} runs; raise --patience", result.timed_out);
  if (result.runs == 0) return "no run was started; raise --minutes or --stop-at";
  if (std::string gap = result.judged.gap(); !gap.empty()) return gap;
  if (result.undecided == result.runs) return "every run was undecided";
  if (std::string gap = unchecked_model(plan, result.checks); !gap.empty()) return gap;
  if (std::string gap = result.never_seen.operation_gap(); !gap.empty()) return gap;
  if (plan.code_coverage != nullptr && !plan.code_coverage->problem().empty())
    return plan.code_coverage->problem();
  if (!result.strict) return {};
  const std::string objection = objection_to_idle_campaign(plan, result);
  return objection.empty() ? result.checks.strict_objection() : objection;
}

std::string speed_text(const CampaignPlan& plan, const CampaignResult& result) {
  const double runs = static_cast<double>(result.runs) / result.wall_seconds;
  const double simulated = result.simulated_seconds / result.wall_seconds;
  return has_few_runs(plan)
             ? fmt::format("{:.0f} runs/min, {:.1f} simulated seconds/s", runs * 60, simulated)
             : fmt::format("{:.0f} runs/s, {:.0f} simulated seconds/s", runs, simulated);
}

static const char* campaign_verdict(const CampaignPlan& plan, const CampaignResult& result) {
  if (result.findings > 0) return "violated";
  if (result.interrupted) return "interrupted";
  return why_undecided(plan, result).empty() ? "pass" : "undecided";
}

static std::string idle_faults_text(const CampaignPlan& plan, const CampaignResult& result) {
  const std::vector<std::string> idle = faults_without_effect(plan, result);
  if (idle.empty() || result.findings > 0) return {};
  return fmt::format("faults without effect: {}\n", fmt::join(idle, ", "));
}

static std::string undecided_runs_text(const CampaignResult& result) {
  if (!result.first_undecided) return {};
  return fmt::format("undecided: {} runs, the first with seed {}: {}\n", result.undecided,
                     *result.first_undecided, result.undecided_text);
}

static std::string never_seen_text(const CampaignPlan& plan, const CampaignResult& result) {
  if (!subject_of(plan).shows_steps) return declared_conditions_text(result.never_seen);
  if (result.findings > 0) return {};
  return result.never_seen.text(protocol_named(plan.protocol));
}

// All that the text says about untested parts, except for the list of checks and the corpus.
static std::vector<std::string> lines_of_remarks(const CampaignPlan& plan,
                                                 const CampaignResult& result) {
  std::vector<std::string> lines = remark_lines(plan, result, false);
  std::istringstream more(idle_faults_text(plan, result) + undecided_runs_text(result) +
                          never_seen_text(plan, result));
  for (std::string line; std::getline(more, line);) lines.push_back(line);
  return lines;
}

Json CampaignSummary::json() const {
  Json firsts = Json::array();
  for (const auto& [finding, file, again] : findings.firsts) {
    firsts.push_back({{"seed", finding.seed},
                      {"end", name_of(finding.end.kind)},
                      {"rule", finding.end.rule},
                      {"text", finding.end.text},
                      {"fingerprint", finding.end.fingerprint},
                      {"wall_seconds", finding.wall_seconds},
                      {"file", file},
                      {"again", again}});
    if (!finding.stored_file.empty()) firsts.back()["replayed"] = finding.stored_file;
  }
  Json kinds = Json::object();
  for (const auto& [fingerprint, times] : findings.times) kinds[fingerprint] = times;
  Json out{{"protocol", plan.protocol},
           {"verdict", campaign_verdict(plan, result)},
           {"judged", result.judged.json()},
           {"checks", described_checks(result.checks, {&protocol_named(plan.protocol).format})},
           {"check_warnings", result.checks.warnings(has_few_runs(plan))},
           {"first_seed", plan.first},
           {"last_seed", result.last_seed.value_or(plan.first)},
           {"runs", result.runs},
           {"twice", result.twice},
           {"repeated", result.twice - result.differed},
           {"undecided", result.undecided},
           {"timed_out", result.timed_out},
           {"findings", result.findings},
           {"by_fingerprint", kinds},
           {"firsts", firsts},
           {"lowest_seed_found", nullptr},
           {"wall_seconds", result.wall_seconds},
           {"simulated_seconds", result.simulated_seconds},
           {"runs_per_s", static_cast<double>(result.runs) / result.wall_seconds},
           {"sim_seconds_per_s", result.simulated_seconds / result.wall_seconds},
           {"messages_per_s", result.messages / result.wall_seconds},
           {"coverage", result.coverage.json()},
           {"growth", result.growth->json(result.runs)},
           {"never_seen", result.never_seen.json(protocol_named(plan.protocol))},
           {"warnings", texts_of(remarks_for_user(plan, result), Severity::warning)},
           {"remarks", remarks_of(plan, result).json()},
           {"remark_lines", lines_of_remarks(plan, result)},
           {"strategies", strategy_report(plan, result)},
           {"faults_without_effect", faults_without_effect(plan, result)},
           {"settings", settings},
           {"ignored", plan.settings.ignored},
           {"interrupted", result.interrupted}};
  if (const std::string why = why_undecided(plan, result); !why.empty()) out["reason"] = why;
  if (plan.crash_points) out["crash_points"] = crash_point_coverage(plan, result);
  if (plan.corpus != nullptr) out["corpus"] = plan.corpus->json();
  if (plan.code_coverage != nullptr) out["code_coverage"] = plan.code_coverage->json();
  if (!result.shards.empty()) out["shards"] = result.shards;
  if (!result.incomplete.empty()) out["incomplete"] = result.incomplete;
  if (findings.lowest_seed) out["lowest_seed_found"] = *findings.lowest_seed;
  return out;
}

std::string CampaignSummary::text(bool verbose) const {
  // ByzzFuzz has no timed faults.
  std::string out = verbose && !plan.byzzfuzz ? result.coverage.table() + "\n" : "";
  const Json strategies = strategy_report(plan, result);
  if (verbose) out += used_strategies_text(strategies);
  if (verbose || result.findings == 0) out += skipped_strategies_text(strategies);
  if (verbose) out += rule_sentences(result.checks, {&protocol_named(plan.protocol).format});
  out += crash_point_text(crash_point_coverage(plan, result));
  out += idle_faults_text(plan, result);
  for (const auto& [fingerprint, times] : findings.times) {
    if (verbose || result.findings > 1) out += fmt::format("{} times: {}\n", times, fingerprint);
  }
  out += undecided_runs_text(result);
  const double wall = result.wall_seconds;
  out += fmt::format("{}: {} run{} in {:.1f} s, {}, {:.0f} messages/s; {} run twice", plan.protocol,
                     result.runs, result.runs == 1 ? "" : "s", wall, speed_text(plan, result),
                     result.messages / wall, result.twice);
  if (subject_of(plan).starts_processes && result.twice > 0)
    out += fmt::format(", and {} of them repeated exactly", result.twice - result.differed);
  out += "\n" + result.growth->text(result.runs);
  if (!result.shards.empty()) {
    out += "seeds of the shards:";
    for (const auto& [first, last] : result.shards) out += fmt::format(" {}..{}", first, last);
    out += "\n";
  }
  if ((result.findings > 0 || result.interrupted) && !result.incomplete.empty())
    out += result.incomplete + "\n";
  if (plan.corpus != nullptr) out += plan.corpus->text();
  for (const std::string& line : remark_lines(plan, result, verbose)) out += line + "\n";
  if (!settings.empty()) out += fmt::format("settings: {}\n", fmt::join(settings, ", "));
  out += never_seen_text(plan, result);
  const std::string why = why_undecided(plan, result);
  if (plan.code_coverage != nullptr && (why.empty() || why != plan.code_coverage->problem()))
    out += plan.code_coverage->text();
  out += "judged: " + result.judged.text() + "\n" + checks_text(plan, result, verbose);
  if (!why.empty() && !is_repeated_by_warning(why, result.checks, result.checks.warnings(false)))
    out += why + "\n";
  return out + fmt::format("verdict: {}  seeds: {}..{}  undecided: {}  findings: {}{}\n",
                           campaign_verdict(plan, result), plan.first,
                           result.last_seed.value_or(plan.first), result.undecided, result.findings,
                           ignored_suffix(plan.settings.ignored));
}

void CampaignSummary::write_junit_report(const std::string& path) const {
  using enum JUnitCase::Result;
  JUnitCase whole{"campaign", passed,
                  result.interrupted ? "interrupted" : why_undecided(plan, result), text(true),
                  result.wall_seconds};
  if (result.findings > 0)
    whole.message = fmt::format("{} findings in {} runs", result.findings, result.runs);
  if (!whole.message.empty()) whole.result = result.findings > 0 ? failure : error;
  std::vector<JUnitCase> cases{whole};
  for (const auto& [finding, file, again] : findings.firsts) {
    cases.push_back({finding.end.fingerprint, failure, finding.end.text,
                     fmt::format("{}: {}\nagain: {}", finding.origin(), finding.end.text, again)});
  }
  add_unjudged_checks(result.checks, "", cases);
  write_junit(path, "fuzz " + folder_of_findings(plan), cases);
}

void write_unfinished_junit(const std::string& path, const std::string& protocol) {
  write_junit(
      path, "fuzz " + std::filesystem::path(protocol).filename().string(),
      {{"campaign", JUnitCase::Result::error, "the campaign did not finish; see its output"}});
}

}  // namespace lockstep::sim
