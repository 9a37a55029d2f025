// The strategy that gives every second seed to the next crash point (crash_points.hpp).
#include "sim/program/fuzz/crash_points.hpp"
#include "sim/program/fuzz/strategies.hpp"
#include "sim/program/fuzz/strategy_parts.hpp"
#include "sim/program/fuzz/subject.hpp"

namespace lockstep::sim {
namespace {

class CrashPointStrategy final : public Strategy {
 public:
  explicit CrashPointStrategy(const CampaignPlan& plan) : plan_(plan) {
    if (plan.crash_points) order_.emplace(*plan.crash_points);
  }

  [[nodiscard]] std::string obstacle() const override { return obstacle_to_crash_points(plan_); }

  [[nodiscard]] std::vector<KindOfRun> kinds_of_run() const override {
    if (!subject_of(plan_).shows_system_calls) return {};
    return {{crash_point_strategy, obstacle()}};
  }

  [[nodiscard]] std::optional<guided::Recipe> next(SeedOffer offer) override {
    const bool takes = offer.number % 2 == 0 || !plan_.strategies.has(guided::Strategy::broad);
    return takes && order_ ? order_->next(offer.seed) : std::nullopt;
  }

  // A run that has missed its point does not count as covering it.
  [[nodiscard]] std::string kind_of(const FinishedRun& run) const override {
    if (!is_for_crash_point(run.recipe)) return {};
    return run.report.is_null() ? "broad" : run.report.at("strategy").get<std::string>();
  }

  void learn(const FinishedRun& run) override {
    if (order_) order_->learn(run.recipe, run.report);
  }

 private:
  const CampaignPlan& plan_;
  std::optional<CrashPointOrder> order_;  // empty if there is an obstacle
};

}  // namespace

std::string obstacle_to_crash_points(const CampaignPlan& plan) {
  if (plan.crash_points) return {};
  if (!subject_of(plan).shows_system_calls) return "the fuzzer cannot see the nodes' file calls";
  if (const auto misfit = plan.misfits.find(crash_point_strategy); misfit != plan.misfits.end())
    return misfit->second;
  const std::string why = switched_off(plan, crash_point_strategy);
  return why.empty() ? "the run without faults, which finds the points, did not finish" : why;
}

std::unique_ptr<Strategy> make_crash_point_strategy(const CampaignPlan& plan) {
  return std::make_unique<CrashPointStrategy>(plan);
}

}  // namespace lockstep::sim
