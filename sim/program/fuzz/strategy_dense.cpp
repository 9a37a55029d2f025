// The strategy of dense runs, epochs and continued runs (sim/search/guided).
#include <algorithm>

#include "sim/program/fuzz/generation.hpp"
#include "sim/program/fuzz/strategies.hpp"
#include "sim/program/fuzz/strategy_parts.hpp"
#include "sim/world/registry.hpp"

namespace lockstep::sim {
namespace {

class DenseStrategy final : public Strategy {
 public:
  explicit DenseStrategy(const CampaignPlan& plan) : plan_(plan) {}

  [[nodiscard]] std::string obstacle() const override { return obstacle_to_dense_runs(plan_); }

  [[nodiscard]] std::vector<KindOfRun> kinds_of_run() const override {
    const std::string common = obstacle();
    const auto obstacle_to = [&](const char* name) {
      return common.empty() ? switched_off(plan_, name) : common;
    };
    const std::string to_epochs = obstacle_to("epochs");
    return {{"dense", common},
            {"epochs", to_epochs.empty() ? obstacle_to_probes(plan_) : to_epochs},
            {"feedback", obstacle_to("feedback"),
             "it needs 128 earlier runs with messages, records or notices"}};
  }

  [[nodiscard]] std::optional<guided::Recipe> next(SeedOffer offer) override {
    Dice dice(mix_seed(offer.seed, 0x67756964));
    if (leaves_to_broad_runs(offer, dice)) return std::nullopt;
    return guide().next(offer.seed, dice, offer.number > warm_up_seeds);
  }

  [[nodiscard]] std::string kind_of(const FinishedRun& run) const override {
    switch (run.recipe.method) {
      case guided::Recipe::Method::dense: return "dense";
      case guided::Recipe::Method::epochs: return "epochs";
      case guided::Recipe::Method::continued: return "feedback";
      case guided::Recipe::Method::broad:
      case guided::Recipe::Method::walk: break;
    }
    return {};
  }

  void learn(const FinishedRun& run) override {
    (kind_of(run).empty() ? others_ : own_).add(run.feedback);
    guide().learn(run.recipe, run.feedback);
  }

  void resume(Duration pace, const guided::Feedback& feedback) override {
    own_.add(feedback);
    guide().resume(pace, feedback);
  }

 private:
  // A protocol with an obstacle may have no description, so the guide waits for its first use.
  guided::Guide& guide() {
    if (guide_) return *guide_;
    return guide_.emplace(protocol_named(plan_.protocol).format.definition->description(),
                          strategies_of(plan_));
  }

  // Broad runs are long. They get about an eighth of the steps, and at least one seed in 64. Only
  // variations have the faults and requests of a scenario file, so they get the first seed and at
  // least one in 8.
  [[nodiscard]] bool leaves_to_broad_runs(SeedOffer offer, Dice& dice) const {
    if (!plan_.strategies.has(guided::Strategy::broad)) return false;
    if (prefers_broad_) return offer.number <= warm_up_seeds || !is_spare_seed(offer.seed);
    if (plan_.base && offer.number == 1) return true;
    const std::uint64_t rarity = 1 + 7 * others_.mean() / (1 + own_.mean());
    return dice.one_in(
        static_cast<std::uint32_t>(std::clamp<std::uint64_t>(rarity, 5, plan_.base ? 8 : 64)));
  }

  const CampaignPlan& plan_;
  const bool prefers_broad_ = prefers_broad_runs(plan_);
  std::optional<guided::Guide> guide_;
  StepCount own_, others_;
};

}  // namespace

std::string obstacle_to_dense_runs(const CampaignPlan& plan) {
  if (std::string why = obstacle_to_guidance(plan, "dense"); !why.empty()) return why;
  if (!protocol_named(plan.protocol).format.definition)
    return "the protocol does not describe its messages and records to the fuzzer";
  if (fault_model_of(plan).written().from > Duration(0))
    return "their faults would begin before fuzz.from";
  return switched_off(plan, "dense");
}

std::unique_ptr<Strategy> make_dense_strategy(const CampaignPlan& plan) {
  return std::make_unique<DenseStrategy>(plan);
}

}  // namespace lockstep::sim
