#include "sim/program/fuzz/strategies.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>

#include "sim/program/fuzz/strategy_parts.hpp"
#include "sim/world/registry.hpp"

namespace lockstep::sim {

std::vector<std::unique_ptr<Strategy>> all_strategies(const CampaignPlan& plan) {
  std::vector<std::unique_ptr<Strategy>> all;
  for (const auto make :
       {make_crash_point_strategy, make_walk_strategy, make_dense_strategy, make_broad_strategy})
    all.push_back(make(plan));
  return all;
}

bool has_dense_runs(const CampaignPlan& plan) { return obstacle_to_dense_runs(plan).empty(); }

bool is_guided(const CampaignPlan& plan) {
  return std::ranges::any_of(all_strategies(plan), [](const auto& strategy) {
    return strategy->obstacle().empty() && strategy->learns();
  });
}

guided::Strategies strategies_of(const CampaignPlan& plan) {
  guided::Strategies strategies = plan.strategies;
  if (!fixed_path(plan, {"workload"}).empty()) strategies.needs_clients = true;
  if (!obstacle_to_probes(plan).empty())
    strategies.without.insert(strategies.without.end(), {"epochs", "takeovers"});
  // The planted bugs of the built-in protocols were measured without eclipses.
  if (is_built_in(plan.protocol)) strategies.without.emplace_back("eclipses");
  return strategies;
}

bool fixes_timing(const CampaignPlan& plan) {
  return !fixed_path(plan, {"network.latency", "network.regions", "network.bandwidth",
                            "network.upload", "network.download", "disk.latency", "disk.bandwidth",
                            "processors", "servers", "limits.recovery_time", "limits.max_pause",
                            "limits.max_drift", "limits.max_jump", "limits.max_skew"})
              .empty();
}

// The most general strategy comes first. A kind that no strategy lists appears only if it was used.
Json strategy_report(const CampaignPlan& plan, const CampaignResult& result) {
  Json used = Json::object(), skipped = Json::object();
  const auto strategies = all_strategies(plan);
  for (std::size_t i = strategies.size(); i-- > 0;) {
    for (const KindOfRun& kind : strategies[i]->kinds_of_run()) {
      if (result.strategy_runs.contains(kind.name)) {
        used[kind.name] = result.strategy_runs.at(kind.name);
      } else {
        skipped[kind.name] = kind.obstacle.empty() ? kind.why_late : kind.obstacle;
      }
    }
  }
  for (const auto& [name, runs] : result.strategy_runs) used[name] = runs;
  return {{"used", used}, {"skipped", skipped}};
}

std::string used_strategies_text(const Json& report) {
  std::vector<std::string> used;
  for (const auto& [name, runs] : report.at("used").items())
    used.push_back(name + " " + runs.dump());
  return used.empty() ? "" : fmt::format("strategies used: {}\n", fmt::join(used, ", "));
}

std::string skipped_strategies_text(const Json& report) {
  std::map<std::string, std::vector<std::string>> by_reason;
  for (const auto& [name, why] : report.at("skipped").items())
    by_reason[why.get<std::string>()].push_back(name);
  std::string text;
  for (const auto& [why, names] : by_reason)
    text += fmt::format("strategies skipped: {} ({})\n", fmt::join(names, ", "), why);
  return text;
}

}  // namespace lockstep::sim
