#include "sim/program/fuzz/strategies.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>
#include <vector>

#include "sim/program/fuzz/crash_points.hpp"
#include "sim/program/fuzz/generation.hpp"
#include "sim/program/fuzz/subject.hpp"
#include "sim/search/fuzz/uneven_links.hpp"
#include "sim/search/guided/probes.hpp"
#include "sim/world/registry.hpp"

namespace lockstep::sim {
namespace {

constexpr const char* uneven_links_strategy = "uneven links";

// The first fixed path that overlaps one of the keys, or an empty string.
std::string fixed_path(const CampaignPlan& plan, std::initializer_list<std::string_view> keys) {
  const auto is_within = [](std::string_view inner, std::string_view outer) {
    return inner.starts_with(outer) && (inner.size() == outer.size() ||
                                        inner.find_first_of(".[", outer.size()) == outer.size());
  };
  for (const auto& [path, value] : guided_settings(plan).overrides) {
    for (const std::string_view key : keys) {
      if (is_within(path, key) || is_within(key, path)) return path;
    }
  }
  return {};
}

std::string switched_off(const CampaignPlan& plan, std::string_view name) {
  if (std::ranges::count(plan.strategies.without, name) > 0)
    return fmt::format("switched off by --without {}", name);
  return plan.strategies.only_walks ? "switched off by --walks" : "";
}

std::string obstacle_to_guidance(const CampaignPlan& plan, const std::string& strategy) {
  if (!subject_of(plan).shows_steps)
    return "the fuzzer cannot see the steps of a server or a Maelstrom program";
  if (plan.byzzfuzz) return "--byzzfuzz generates only rounds";
  if (plan.base && !plan.kept) return "--from only varies the faults of its file";
  const auto misfit = plan.misfits.find(strategy);
  return misfit == plan.misfits.end() ? "" : misfit->second;
}

// Epochs and walks send operations of their own, beside those of the clients.
std::string obstacle_to_probes(const CampaignPlan& plan) {
  const std::string path = fixed_path(plan, {"workload.mix", "workload.preset"});
  if (!path.empty()) return "their own operations would ignore the fixed '" + path + "'";
  if (plan.base && plan.base->value(Json::json_pointer("/workload/clients"), 0) == 1)
    return "their own operations would compete with the scenario's only client";
  return {};
}

std::string obstacle_to_dense_runs(const CampaignPlan& plan) {
  if (std::string why = obstacle_to_guidance(plan, "dense"); !why.empty()) return why;
  if (!protocol_named(plan.protocol).format.definition)
    return "the protocol does not describe its messages and records to the fuzzer";
  if (fault_model_of(plan).written().from > Duration(0))
    return "their faults would begin before fuzz.from";
  return switched_off(plan, "dense");
}

std::string obstacle_to_uneven_links(const CampaignPlan& plan) {
  if (plan.base || plan.byzzfuzz || plan.settings.changes_runs())
    return "they need the protocol's default settings and faults";
  return plan.budget == Budget::none ? "switched off by --budget none"
                                     : switched_off(plan, "broad");
}

const char* unguided_strategy(const CampaignPlan& plan) {
  if (plan.byzzfuzz) return "byzzfuzz";
  return plan.base && !subject_of(plan).needs_scenario_file ? "variations" : "broad";
}

}  // namespace

std::string obstacle_to_walks(const CampaignPlan& plan) {
  if (std::string why = obstacle_to_guidance(plan, walk::strategy_name); !why.empty()) return why;
  for (const std::string& name : plan.strategies.without) {
    if (name == walk::strategy_name || name == "dense")
      return "--without " + name + " excludes walks";
  }
  if (fault_model_of(plan).has_scope())
    return "a walk chooses the targets and times of its faults, which the key 'fuzz' restricts";
  const std::string path =
      fixed_path(plan, {"duration", "until", "faults", "edits", "schedule", "rounds", "twins",
                        "adversary", "workload.script", "workload.start", "workload.stop",
                        "workload.warm_up", "workload.window"});
  if (!path.empty()) return "a walk chooses '" + path + "' itself, so --set cannot fix it";
  const auto& definition = protocol_named(plan.protocol).format.definition;
  if (!definition && plan.base && plan.base->value("nodes", 3U) > walk::max_nodes_of_file)
    return fmt::format("the scenario has more than {} nodes", walk::max_nodes_of_file);
  const bool probes = definition && guided::accepts_probes(definition->description());
  return probes ? obstacle_to_probes(plan) : "";
}

std::string obstacle_to(const CampaignPlan& plan, std::string_view strategy) {
  if (strategy == walk::strategy_name) return obstacle_to_walks(plan);
  if (strategy == crash_point_strategy) {
    const auto misfit = plan.misfits.find(crash_point_strategy);
    return misfit == plan.misfits.end() ? switched_off(plan, strategy) : misfit->second;
  }
  if (strategy == uneven_links_strategy) return obstacle_to_uneven_links(plan);
  if (strategy == unguided_strategy(plan)) return switched_off(plan, "broad");
  std::string why = obstacle_to_dense_runs(plan);
  if (why.empty()) why = switched_off(plan, strategy);
  return why.empty() && strategy == "epochs" ? obstacle_to_probes(plan) : why;
}

bool has_dense_runs(const CampaignPlan& plan) { return obstacle_to_dense_runs(plan).empty(); }

bool is_guided(const CampaignPlan& plan) {
  return has_dense_runs(plan) || obstacle_to_walks(plan).empty() || plan.crash_points;
}

guided::Strategies strategies_of(const CampaignPlan& plan) {
  guided::Strategies strategies = plan.strategies;
  if (!fixed_path(plan, {"workload"}).empty()) strategies.needs_clients = true;
  if (!obstacle_to_probes(plan).empty()) strategies.without.emplace_back("epochs");
  return strategies;
}

bool fixes_timing(const CampaignPlan& plan) {
  return !fixed_path(plan, {"network.latency", "network.regions", "network.bandwidth",
                            "network.upload", "network.download", "disk.latency", "disk.bandwidth",
                            "processors", "servers", "limits.recovery_time", "limits.max_pause",
                            "limits.max_drift", "limits.max_jump", "limits.max_skew"})
              .empty();
}

std::string strategy_of(const CampaignPlan& plan, const guided::Recipe& recipe) {
  switch (recipe.method) {
    case guided::Recipe::Method::dense: return "dense";
    case guided::Recipe::Method::epochs: return "epochs";
    case guided::Recipe::Method::continued: return "feedback";
    case guided::Recipe::Method::walk: return walk::strategy_name;
    case guided::Recipe::Method::broad: break;
  }
  const bool is_uneven = tests_uneven_links(protocol_named(plan.protocol), recipe.seed) &&
                         obstacle_to_uneven_links(plan).empty();
  return is_uneven ? uneven_links_strategy : unguided_strategy(plan);
}

Json strategy_report(const CampaignPlan& plan, const CampaignResult& result) {
  std::vector<std::string> names{unguided_strategy(plan), "dense", "epochs", "feedback",
                                 walk::strategy_name};
  const auto& attacks = protocol_named(plan.protocol).attacks;
  if (attacks && attacks->timely_links) names.emplace_back(uneven_links_strategy);
  if (subject_of(plan).shows_system_calls) names.emplace_back(crash_point_strategy);
  if (result.strategy_runs.contains(recovery_strategy)) names.emplace_back(recovery_strategy);
  Json used = Json::object(), skipped = Json::object();
  for (const std::string& name : names) {
    if (result.strategy_runs.contains(name)) {
      used[name] = result.strategy_runs.at(name);
    } else {
      const std::string why = obstacle_to(plan, name);
      const char* const otherwise =
          name == "feedback" ? "it needs 128 earlier runs with messages, records or notices"
                             : "the campaign ended before their first run";
      skipped[name] = why.empty() ? otherwise : why;
    }
  }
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
