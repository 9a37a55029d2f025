// The strategy of walks, whose faults follow the nodes' steps (sim/search/walk).
#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "sim/program/fuzz/generation.hpp"
#include "sim/program/fuzz/strategies.hpp"
#include "sim/program/fuzz/strategy_parts.hpp"
#include "sim/search/guided/probes.hpp"
#include "sim/search/walk/walk_guide.hpp"
#include "sim/world/registry.hpp"

namespace lockstep::sim {
namespace {

// Split rounds suit a Byzantine protocol better, and without network faults a walk can cut no
// broadcast in half.
std::uint64_t walk_percent_for(const FaultModel& model) {
  const bool separates =
      std::ranges::any_of(std::array{FaultType::partition, FaultType::cut, FaultType::clog,
                                     FaultType::lose, FaultType::restart},
                          [&](FaultType kind) { return model.allows(kind); });
  return separates && !model.protocol().format.byzantine ? 50 : 20;
}

class WalkStrategy final : public Strategy {
 public:
  explicit WalkStrategy(const CampaignPlan& plan) : plan_(plan) {}

  [[nodiscard]] std::string obstacle() const override { return obstacle_to_walks(plan_); }

  [[nodiscard]] std::vector<KindOfRun> kinds_of_run() const override {
    return {{walk::strategy_name, obstacle()}};
  }

  [[nodiscard]] std::optional<guided::Recipe> next(SeedOffer offer) override {
    Dice dice(mix_seed(offer.seed, 0x77616C6B));
    if (!takes(offer, dice)) return std::nullopt;
    return guide_.next(offer.seed, dice);
  }

  [[nodiscard]] std::string kind_of(const FinishedRun& run) const override {
    return run.recipe.method == guided::Recipe::Method::walk ? walk::strategy_name : "";
  }

  void learn(const FinishedRun& run) override {
    if (kind_of(run).empty()) return others_.add(run.feedback);
    own_.add(run.feedback);
    guide_.learn(run.recipe, run.report);
  }

 private:
  [[nodiscard]] bool takes(SeedOffer offer, Dice& dice) const {
    if (plan_.strategies.only_walks) return true;
    if (offer.number <= warm_up_seeds) return false;
    if (prefers_broad_) return is_spare_seed(offer.seed) && (!shares_seeds_ || dice.one_in(2));
    const std::uint64_t own = percent_ * others_.with_setup();
    const std::uint64_t rest = (100 - percent_) * own_.with_setup();
    return dice.below(1000) < std::clamp<std::uint64_t>(1000 * own / (own + rest), 100, 850);
  }

  const CampaignPlan& plan_;
  const bool prefers_broad_ = prefers_broad_runs(plan_);
  const bool shares_seeds_ = has_dense_runs(plan_);                        // the spare ones
  const std::uint64_t percent_ = walk_percent_for(fault_model_of(plan_));  // of all steps
  walk::WalkGuide guide_{plan_.strategies};
  StepCount own_, others_;
};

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

std::unique_ptr<Strategy> make_walk_strategy(const CampaignPlan& plan) {
  return std::make_unique<WalkStrategy>(plan);
}

}  // namespace lockstep::sim
