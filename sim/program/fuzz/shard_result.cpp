#include "sim/program/fuzz/shard_result.hpp"

#include <map>
#include <string>
#include <utility>
#include <vector>

#include "core/base/digest.hpp"
#include "sim/program/fuzz/corpus.hpp"
#include "sim/program/fuzz/findings.hpp"
#include "sim/world/trace/json_text.hpp"

namespace lockstep::sim {
namespace {

constexpr std::pair<const char*, std::uint64_t CampaignResult::*> shard_counts[] = {
    {"runs", &CampaignResult::runs},         {"twice", &CampaignResult::twice},
    {"differed", &CampaignResult::differed}, {"undecided", &CampaignResult::undecided},
    {"findings", &CampaignResult::findings}, {"timed_out", &CampaignResult::timed_out}};
constexpr std::pair<const char*, double CampaignResult::*> shard_sums[] = {
    {"simulated_seconds", &CampaignResult::simulated_seconds},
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

Finding decode_finding(const Json& json) {
  Finding finding{
      json.at("seed").get<std::uint64_t>(),
      {static_cast<RunEnd::Kind>(json.at("end").get<int>()), json.at("rule").get<std::string>(),
       json.at("text").get<std::string>(), json.at("fingerprint").get<std::string>()},
      json.at("wall_seconds").get<double>()};
  finding.scenario = json.at("scenario");
  return finding;
}

std::string shard_checksum(const Json& shard) {
  Digest digest;
  digest.bytes(json_text(shard));
  return std::to_string(digest.value());
}

}  // namespace

Json run_campaign_shard(const CampaignPlan& plan) {
  Json found = Json::array(), new_runs = Json::array();
  std::map<std::string, std::vector<std::size_t>> places;  // in `found`, by fingerprint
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
  };
  const CampaignResult result = run_campaign(plan, events);
  if (plan.corpus != nullptr) {
    for (const guided::CoveringRun& run : plan.corpus->new_runs())
      new_runs.push_back(Json::array({run.scenario, run.pace.ns(), Json(run.states)}));
  }
  Json shard{{"first_seed", plan.first},
             {"last_seed", result.last_seed.value_or(plan.first)},
             {"interrupted", result.interrupted},
             {"first_undecided", result.first_undecided.value_or(0)},
             {"undecided_text", result.undecided_text},
             {"coverage", result.coverage.counts()},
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
  const std::string checksum = shard_checksum(shard);
  shard["checksum"] = checksum;
  return shard;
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
  total.judged += CheckEvidence::from_json(shard.at("judged"));
  total.checks += CheckList::from_json(shard.at("checks"));
  total.never_seen.add(shard.at("seen"));
  for (const auto& [name, runs] : shard.at("strategies").items())
    total.strategy_runs[name] += runs.get<std::uint64_t>();
  total.points_in_recoveries += shard.value("points_in_recoveries", std::uint64_t{0});
  total.add_remarks(Remarks::from_json(shard.at("remarks")));
  for (const Json& found : shard.at("found")) {
    Finding finding = decode_finding(found);
    finding.first_seed = shard.at("first_seed").get<std::uint64_t>();
    for (auto times = found.at("times").get<std::uint64_t>(); times > 0; --times)
      events.found(finding);
  }
  for (const Json& run : shard.at("new_runs")) {
    plan.corpus->offer({run[0].get<std::string>(), Duration(run[1].get<std::int64_t>()),
                        run[2].get<std::vector<std::uint64_t>>()});
  }
}

}  // namespace lockstep::sim
