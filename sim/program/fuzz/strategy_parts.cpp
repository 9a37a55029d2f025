#include "sim/program/fuzz/strategy_parts.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "sim/program/fuzz/generation.hpp"
#include "sim/program/fuzz/subject.hpp"
#include "sim/world/registry.hpp"

namespace lockstep::sim {

bool prefers_broad_runs(const CampaignPlan& plan) {
  const auto& definition = protocol_named(plan.protocol).format.definition;
  return (!definition || (is_built_in(plan.protocol) && !plan.base)) &&
         plan.strategies.has(guided::Strategy::broad);
}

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

std::string obstacle_to_guidance(const CampaignPlan& plan, const std::string& name) {
  if (!subject_of(plan).shows_steps)
    return "the fuzzer cannot see the steps of a server or a Maelstrom program";
  if (plan.byzzfuzz) return "--byzzfuzz generates only rounds";
  if (plan.base && !plan.kept) return "--from only varies the faults of its file";
  const auto misfit = plan.misfits.find(name);
  return misfit == plan.misfits.end() ? "" : misfit->second;
}

std::string obstacle_to_probes(const CampaignPlan& plan) {
  const std::string path = fixed_path(plan, {"workload.mix", "workload.preset"});
  if (!path.empty()) return "their own operations would ignore the fixed '" + path + "'";
  if (plan.base && plan.base->value(Json::json_pointer("/workload/clients"), 0) == 1)
    return "their own operations would compete with the scenario's only client";
  return {};
}

}  // namespace lockstep::sim
