#include "sim/program/fuzz/crash_points.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <memory>
#include <utility>

#include "core/base/random.hpp"
#include "core/text/to_text.hpp"
#include "sim/program/fuzz/generation.hpp"
#include "sim/scenario/draft.hpp"
#include "sim/scenario/server_faults.hpp"
#include "sim/scenario/units.hpp"

namespace lockstep::sim {
namespace {

constexpr std::size_t most_crash_points = 1000;
constexpr std::uint64_t most_points_in_recovery = 100;
constexpr Duration time_for_recovery = seconds(2), time_down = milliseconds(10);

// A trial is a point with a kind of fault. In the recovery, the same kind strikes again.
struct CrashTrial {
  std::size_t number;
  std::uint64_t in_recovery;  // 0: none
};
CrashTrial trial_of(const guided::Recipe& recipe) {
  const Json json = Json::parse(recipe.parent);
  return {json[0].get<std::size_t>(), json[1].get<std::uint64_t>()};
}

bool is_target_of(const FuzzLimits& limits, NodeId node) {
  const auto lists = [&](const std::string& name) {
    return std::ranges::count(limits.targets, name) > 0;
  };
  return limits.targets.empty() || lists("all") || lists(display_name(node));
}

std::string obstacle_to_points(const CrashPoints& all, const FuzzLimits& limits) {
  if (all.kinds.empty()) return "fuzz.faults allows no kill or power failure";
  if (limits.longest && *limits.longest < time_down) return "fuzz.longest is too short";
  if (all.points.empty()) return "no node among the targets changes a file";
  if (all.points.size() <= most_crash_points) return {};
  return fmt::format("the workload has {} crash points, and at most {} are tried in turn",
                     all.points.size(), most_crash_points);
}

}  // namespace

void plan_crash_points(CampaignPlan& plan, Json calm,
                       const std::map<NodeId, std::vector<Instant>>& times, Duration start_up,
                       Instant first_write) {
  const FaultModel model(fault_model_of(plan).protocol(), plan.written);
  const FuzzLimits& limits = model.written();
  CrashPoints all{std::move(calm), limits.from.value_or(Duration()), start_up, first_write, {}, {}};
  for (const FaultTraits& kind : fault_table()) {
    if (kind.family == FaultTraits::Family::crash && !destroys_data(FaultType(kind)) &&
        model.allows(kind.key))
      all.kinds.emplace_back(kind.key);
  }
  for (const auto& [node, instants] : times) {
    std::uint64_t number = 0;
    for (const Instant at : is_target_of(limits, node) ? instants : std::vector<Instant>()) {
      if (at.since_start() >= all.from &&
          (!limits.until || at.since_start() + time_down <= *limits.until))
        all.points.push_back({node, ++number, at});
    }
  }
  if (std::string why = obstacle_to_points(all, limits); !why.empty()) {
    plan.misfits[crash_point_strategy] = std::move(why);
    return;
  }
  // Any part of the order is spread over the workload. Points with nothing to lose come last.
  const auto rank = [&](const CrashPoints::Point& one) {
    return std::pair(one.at <= first_write && !limits.from,
                     mix_seed(plan.first, one.node.value(), one.number));
  };
  std::ranges::sort(all.points, {}, rank);
  plan.crash_points = std::make_shared<CrashPoints>(std::move(all));
}

bool is_for_crash_point(const guided::Recipe& recipe) {
  return recipe.method == guided::Recipe::Method::broad && !recipe.parent.empty();
}

Json crash_point_scenario(const CampaignPlan& plan, const guided::Recipe& recipe) {
  const CrashPoints& all = *plan.crash_points;
  const CrashTrial trial = trial_of(recipe);
  const CrashPoints::Point& point = all.points.at(trial.number / all.kinds.size());
  const FaultType kind = FaultType::of(all.kinds[trial.number % all.kinds.size()]);
  const std::string node = display_name(point.node);
  Draft draft = draft_of(all.calm);
  Json& scenario = draft.settings;
  scenario["title"] =
      fmt::format("Seed {} of a campaign: {}", recipe.seed, plan.base->value("title", ""));
  if (plan.written.contains("fuzz")) scenario["fuzz"] = plan.written["fuzz"];
  for (std::uint64_t number = point.number; number <= point.number + trial.in_recovery;
       number += std::max<std::uint64_t>(trial.in_recovery, 1)) {
    DraftFault fault =
        DraftFault::on({node, fmt::format("reaches crash point {}", number)}, all.from);
    if (const auto until = plan.written.value(Json::json_pointer("/fuzz/until"), "");
        !until.empty())
      fault.set(FaultKey::until, parse_duration(until).value() - time_down);
    if (kind->variant_of.empty()) {
      fault.set_action(kind, Parameters::only(node));
    } else {
      fault.set_action(kind->variant_of, Parameters().who(node).with(kind->key, true));
    }
    fault.set(FaultKey::length, time_down);
    draft.faults.push_back(std::move(fault));
  }
  // Later writes would only hide what was lost.
  const Duration stop = milliseconds(point.at.ns() / 1'000'000 + 1);
  const Duration duration = parse_duration(scenario.value("duration", "10 s")).value();
  const Duration end = stop + all.start_up + time_for_recovery;
  Json& workload = scenario["workload"];
  const bool ends_early = point.at > all.first_write && workload.is_object() &&
                          !workload.contains("script") && !workload.contains("stop") &&
                          !scenario.contains("down") && !scenario["config"].contains("breaks");
  if (ends_early) workload["stop"] = to_text(stop);
  if (workload.is_null()) scenario.erase("workload");
  scenario["duration"] = to_text(ends_early ? end : std::max(end, duration));
  return plan.settings.apply(written_scenario(std::move(draft)));
}

Json crash_point_report(const guided::Recipe& recipe, const hosted::PhaseObserver& seen) {
  const bool is_in_recovery = trial_of(recipe).in_recovery > 0;
  if (seen.awaited_points < (is_in_recovery ? 2U : 1U)) return nullptr;
  return {{"strategy", is_in_recovery ? recovery_strategy : crash_point_strategy},
          {"points", is_in_recovery ? 0 : seen.points_in_recovery}};
}

// Every fourth run goes to a recovery. The recoveries take turns.
std::optional<guided::Recipe> CrashPointOrder::next(std::uint64_t seed) {
  const bool has_trials = trials_ < all_.points.size() * all_.kinds.size();
  const bool recovers = !recoveries_.empty() && (++issued_ % 4 == 0 || !has_trials);
  if (!recovers && !has_trials) return std::nullopt;
  if (!recovers) return guided::Recipe{.seed = seed, .parent = Json{trials_++, 0}.dump()};
  Recovery one = recoveries_.front();
  recoveries_.pop_front();
  const std::uint64_t point = 1 + (one.trial + one.tried) % one.points;
  if (++one.tried < one.points) recoveries_.push_back(one);
  return guided::Recipe{.seed = seed, .parent = Json{one.trial, point}.dump()};
}

void CrashPointOrder::learn(const guided::Recipe& recipe, const Json& report) {
  if (report.is_null() || report.at("points") == 0) return;
  recoveries_.push_back({trial_of(recipe).number, std::min(report.at("points").get<std::uint64_t>(),
                                                           most_points_in_recovery)});
}

Json crash_point_coverage(const CampaignPlan& plan, const CampaignResult& result) {
  if (!plan.crash_points) return nullptr;
  const auto runs = [&](const char* strategy) {
    return result.strategy_runs.contains(strategy) ? result.strategy_runs.at(strategy) : 0;
  };
  return {{"points", plan.crash_points->points.size()},
          {"kinds", plan.crash_points->kinds},
          {"tried", runs(crash_point_strategy)},
          {"in_recoveries", result.points_in_recoveries},
          {"tried_in_recoveries", runs(recovery_strategy)},
          {"may_repeat", !result.shards.empty()}};
}

std::string crash_point_text(const Json& coverage) {
  if (coverage.is_null()) return {};
  const auto kinds = coverage.at("kinds").get<std::vector<std::string>>();
  const auto number = [&](const char* key) { return coverage.at(key).get<std::uint64_t>(); };
  return fmt::format(
      "crash points: covered {} of {} ({} in the workload, each with {}), and {} of the {} seen in "
      "recoveries{}\n",
      number("tried"), number("points") * kinds.size(), number("points"), fmt::join(kinds, ", "),
      number("tried_in_recoveries"), number("in_recoveries"),
      coverage.at("may_repeat") == true ? "; shards may repeat a point" : "");
}

}  // namespace lockstep::sim
