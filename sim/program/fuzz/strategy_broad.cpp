// The strategy that takes every seed that the others leave. Its runs depend on the seed alone.
#include "sim/program/fuzz/strategy_parts.hpp"
#include "sim/program/fuzz/subject.hpp"
#include "sim/search/fuzz/uneven_links.hpp"
#include "sim/world/registry.hpp"

namespace lockstep::sim {
namespace {

constexpr const char* uneven_links_kind = "uneven links";

const char* usual_broad_kind(const CampaignPlan& plan) {
  if (plan.byzzfuzz) return "byzzfuzz";
  return plan.base && !subject_of(plan).needs_scenario_file ? "variations" : "broad";
}

std::string obstacle_to_uneven_links(const CampaignPlan& plan) {
  if (plan.base || plan.byzzfuzz || plan.settings.changes_runs())
    return "they need the protocol's default settings and faults";
  return plan.budget == Budget::none ? "switched off by --budget none"
                                     : switched_off(plan, "broad");
}

class BroadStrategy final : public Strategy {
 public:
  explicit BroadStrategy(const CampaignPlan& plan) : plan_(plan) {}

  // With --without broad, the other strategies leave a seed only if they have nothing more to try.
  [[nodiscard]] std::string obstacle() const override { return {}; }

  [[nodiscard]] std::vector<KindOfRun> kinds_of_run() const override {
    std::vector<KindOfRun> kinds{{usual_broad_kind(plan_), switched_off(plan_, "broad")}};
    if (protocol_.attacks && protocol_.attacks->timely_links)
      kinds.push_back({uneven_links_kind, obstacle_to_uneven_links(plan_)});
    return kinds;
  }

  [[nodiscard]] std::optional<guided::Recipe> next(SeedOffer offer) override {
    return guided::Recipe{.seed = offer.seed};
  }

  [[nodiscard]] std::string kind_of(const FinishedRun& run) const override {
    const bool is_uneven =
        tests_uneven_links(protocol_, run.recipe.seed) && obstacle_to_uneven_links(plan_).empty();
    return is_uneven ? uneven_links_kind : usual_broad_kind(plan_);
  }

  [[nodiscard]] bool learns() const override { return false; }
  void learn(const FinishedRun& /*run*/) override {}

 private:
  const CampaignPlan& plan_;
  const Protocol& protocol_ = protocol_named(plan_.protocol);
};

}  // namespace

std::unique_ptr<Strategy> make_broad_strategy(const CampaignPlan& plan) {
  return std::make_unique<BroadStrategy>(plan);
}

}  // namespace lockstep::sim
