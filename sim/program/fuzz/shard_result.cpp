#include "sim/program/fuzz/shard_result.hpp"

#include <chrono>
#include <csignal>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "core/base/digest.hpp"
#include "sim/program/common/interrupts.hpp"
#include "sim/program/common/whole_files.hpp"
#include "sim/program/fuzz/code/code_coverage.hpp"
#include "sim/program/fuzz/corpus.hpp"
#include "sim/program/fuzz/findings.hpp"
#include "sim/program/fuzz/growth.hpp"
#include "sim/program/fuzz/shard_folder.hpp"
#include "sim/world/trace/json_text.hpp"

namespace lockstep::sim {
namespace {

constexpr std::chrono::minutes between_checkpoints{1};

constexpr std::pair<const char*, std::uint64_t CampaignResult::*> shard_counts[] = {
    {"runs", &CampaignResult::runs},          {"twice", &CampaignResult::twice},
    {"differed", &CampaignResult::differed},  {"undecided", &CampaignResult::undecided},
    {"findings", &CampaignResult::findings},  {"timed_out", &CampaignResult::timed_out},
    {"lost_runs", &CampaignResult::lost_runs}};
constexpr std::pair<const char*, double CampaignResult::*> shard_sums[] = {
    {"simulated_seconds", &CampaignResult::simulated_seconds},
    {"wall_seconds", &CampaignResult::wall_seconds},
    {"messages", &CampaignResult::messages},
    {"steps", &CampaignResult::steps}};

Json encode_finding(const Finding& finding, const CampaignPlan& plan) {
  return {{"seed", finding.seed},
          {"end", static_cast<int>(finding.end.kind)},
          {"rule", finding.end.rule},
          {"text", finding.end.text},
          {"fingerprint", finding.end.fingerprint},
          {"wall_seconds", finding.wall_seconds},
          {"scenario", scenario_of(plan, finding)},
          {"times", 1}};
}

Finding decode_finding(const Json& json, const Json& shard) {
  Finding finding{
      json.at("seed").get<std::uint64_t>(),
      {static_cast<RunEnd::Kind>(json.at("end").get<int>()), json.at("rule").get<std::string>(),
       json.at("text").get<std::string>(), json.at("fingerprint").get<std::string>()},
      json.at("wall_seconds").get<double>()};
  finding.scenario = json.at("scenario");
  finding.first_seed = shard.at("first_seed").get<std::uint64_t>();
  return finding;
}

std::string shard_checksum(const Json& shard) {
  Digest digest;
  digest.bytes(json_text(shard));
  return std::to_string(digest.value());
}

std::string encode_shard(const CampaignPlan& plan, const CampaignResult& result, const Json& found,
                         bool has_ended) {
  Json new_runs = Json::array();
  if (plan.corpus != nullptr) {
    for (const guided::CoveringRun& run : plan.corpus->new_runs())
      new_runs.push_back(Json::array({run.scenario, run.pace.ns(), Json(run.states)}));
  }
  Json shard{{"first_seed", plan.first},
             {"last_seed", result.last_seed.value_or(plan.first)},
             {"interrupted", !has_ended || result.interrupted},
             {"first_undecided", result.first_undecided.value_or(0)},
             {"undecided_text", result.undecided_text},
             {"coverage", result.coverage.counts()},
             {"growth", result.growth->firsts()},
             {"judged", result.judged.json()},
             {"checks", result.checks.json()},
             {"seen", result.never_seen.seen()},
             {"remarks", result.remarks.json()},
             {"strategies", result.strategy_runs},
             {"points_in_recoveries", result.points_in_recoveries},
             {"found", found},
             {"new_runs", new_runs}};
  for (const auto& [key, member] : shard_counts) shard[key] = result.*member;
  for (const auto& [key, member] : shard_sums) shard[key] = result.*member;
  // Until the end, the workers may be writing the counters.
  if (has_ended && plan.code_coverage != nullptr)
    shard["code"] = plan.code_coverage->shard_result();
  const std::string checksum = shard_checksum(shard);
  shard["checksum"] = checksum;
  return json_text(shard);
}

}  // namespace

bool run_campaign_shard(const CampaignPlan& plan, const std::filesystem::path& file) {
  const std::string own_file = file.string() + writer_mark();
  Json found = Json::array();
  std::map<std::string, std::vector<std::size_t>> places;  // in `found`, by fingerprint
  auto checkpoint_due = std::chrono::steady_clock::now();
  CampaignEvents events;
  // The findings that nobody would save are only counted, as repetitions of the last saved one.
  events.found = [&](const Finding& finding) {
    std::vector<std::size_t>& alike = places[finding.end.fingerprint];
    if (alike.size() == saved_findings_per_kind) {
      Json& times = found[alike.back()]["times"];
      times = times.get<std::uint64_t>() + 1;
      return;
    }
    alike.push_back(found.size());
    found.push_back(encode_finding(finding, plan));
    if (alike.size() == 1) checkpoint_due = std::chrono::steady_clock::now();
  };
  double stop_check_due = 0;
  events.tick = [&](const CampaignResult& so_far) {
    if (so_far.wall_seconds >= stop_check_due) {
      stop_check_due = so_far.wall_seconds + 1;
      std::error_code unreachable;  // writing the result will report that
      if (std::filesystem::exists(file.parent_path() / stop_request_name, unreachable))
        (void)std::raise(SIGTERM);
    }
    if (std::chrono::steady_clock::now() < checkpoint_due) return;
    write_whole(own_file + running_shard_extension, encode_shard(plan, so_far, found, false));
    checkpoint_due = std::chrono::steady_clock::now() + between_checkpoints;
  };
  const CampaignResult result = run_campaign(plan, events);
  const NotesInterrupts repeated_signals;  // an engine may send several
  write_whole(result.interrupted ? own_file + stopped_shard_extension : file.string(),
              encode_shard(plan, result, found, true), writer_mark());
  std::filesystem::remove(own_file + running_shard_extension);
  return !result.interrupted;
}

bool is_intact_shard(Json shard) {
  if (!shard.contains("checksum")) return false;
  const Json checksum = shard.at("checksum");
  shard.erase("checksum");
  return checksum == shard_checksum(shard);
}

void merge_campaign_shard(const Json& shard, const CampaignPlan& plan, const CampaignEvents& events,
                          CampaignResult& total) {
  for (const auto& [key, member] : shard_counts)
    total.*member += shard.at(key).get<std::uint64_t>();
  for (const auto& [key, member] : shard_sums) total.*member += shard.at(key).get<double>();
  total.last_seed = shard.at("last_seed").get<std::uint64_t>();
  if (!total.first_undecided && shard.at("undecided") != 0) {
    total.first_undecided = shard.at("first_undecided").get<std::uint64_t>();
    total.undecided_text = shard.at("undecided_text").get<std::string>();
  }
  total.coverage.add_counts(shard.at("coverage"));
  total.growth->add_shard(shard.at("growth"), shard.at("runs").get<std::uint64_t>());
  if (plan.code_coverage != nullptr) plan.code_coverage->add_shard(shard.value("code", Json()));
  total.judged += CheckEvidence::from_json(shard.at("judged"));
  total.checks += CheckList::from_json(shard.at("checks"));
  total.never_seen.add(shard.at("seen"));
  for (const auto& [name, runs] : shard.at("strategies").items())
    total.strategy_runs[name] += runs.get<std::uint64_t>();
  total.points_in_recoveries += shard.value("points_in_recoveries", std::uint64_t{0});
  total.add_remarks(Remarks::from_json(shard.at("remarks")));
  for (const Json& found : shard.at("found")) {
    const Finding finding = decode_finding(found, shard);
    for (auto times = found.at("times").get<std::uint64_t>(); times > 0; --times)
      events.found(finding);
  }
  for (const Json& run : shard.at("new_runs")) {
    plan.corpus->offer({run[0].get<std::string>(), Duration(run[1].get<std::int64_t>()),
                        run[2].get<std::vector<std::uint64_t>>()});
  }
}

void merge_other_attempts(const std::vector<Json>& attempts, const CampaignEvents& events,
                          CampaignResult& total) {
  std::set<std::pair<std::uint64_t, std::string>> known;
  for (const Json& attempt : attempts) {
    for (const Finding& finding : findings_of_shard(attempt)) {
      const bool is_new = known.emplace(finding.seed, finding.end.fingerprint).second;
      if (!is_new || &attempt == &attempts.front()) continue;
      ++total.findings;
      events.found(finding);
    }
  }
}

std::vector<Finding> findings_of_shard(const Json& shard) {
  std::vector<Finding> findings;
  for (const Json& found : shard.at("found")) findings.push_back(decode_finding(found, shard));
  return findings;
}

}  // namespace lockstep::sim
