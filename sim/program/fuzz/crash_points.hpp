// The strategy that ends a server's processes at each crash point of a short workload in turn, and
// then at each crash point of the recoveries that followed.
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "sim/hosted/phase_observer.hpp"
#include "sim/program/fuzz/campaign.hpp"

namespace lockstep::sim {

inline constexpr const char *crash_point_strategy = "crash-points",
                            *recovery_strategy = "crash-points in recovery";

struct CrashPoints {
  struct Point {
    NodeId node;
    std::uint64_t number;  // from 1
    Instant at;
  };
  Json calm;  // the scenario in which they were seen
  Duration from, start_up;
  Instant first_write;        // when the first write had succeeded
  std::vector<Point> points;  // in the order in which to try them
  std::vector<std::string> kinds;
};

// Sets `plan.crash_points` from the run of `calm`, or else says in `plan.misfits` why not.
void plan_crash_points(CampaignPlan& plan, Json calm,
                       const std::map<NodeId, std::vector<Instant>>& times, Duration start_up,
                       Instant first_write);

// Such a recipe has the method `broad`, and its point in `parent`.
[[nodiscard]] bool is_for_crash_point(const guided::Recipe& recipe);
[[nodiscard]] Json crash_point_scenario(const CampaignPlan& plan, const guided::Recipe& recipe);
// What the scheduler and the summary need to know of the run. Null if it has missed its point.
[[nodiscard]] Json crash_point_report(const guided::Recipe& recipe,
                                      const hosted::PhaseObserver& seen);

class CrashPointOrder {
 public:
  explicit CrashPointOrder(const CrashPoints& all) : all_(all) {}

  // Nothing if all points that are known so far have been tried.
  [[nodiscard]] std::optional<guided::Recipe> next(std::uint64_t seed);
  void learn(const guided::Recipe& recipe, const Json& report);

 private:
  struct Recovery {
    std::size_t trial;
    std::uint64_t points, tried = 0;
  };
  const CrashPoints& all_;
  std::size_t issued_ = 0, trials_ = 0;
  std::deque<Recovery> recoveries_;
};

// {"points", "kinds", "tried", "in_recoveries", "tried_in_recoveries"}; null without the strategy.
[[nodiscard]] Json crash_point_coverage(const CampaignPlan& plan, const CampaignResult& result);
[[nodiscard]] std::string crash_point_text(const Json& coverage);

}  // namespace lockstep::sim
