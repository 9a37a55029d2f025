#include "sim/world/faults/limiter.hpp"

#include <algorithm>
#include <cstdlib>

#include "sim/scenario/fault_traits.hpp"
#include "sim/scenario/reader.hpp"
#include "sim/world/faults/conditions.hpp"
#include "sim/world/faults/injector.hpp"
#include "sim/world/faults/killed.hpp"

namespace lockstep::sim {
namespace {

bool takes_node_down(const FaultAction& action) {
  const FaultSpec& spec = spec_of(action);
  return spec.takes_nodes && includes(spec.aftermath.undone_by, Remedy::restart);
}

// Slow hardware and faults of the network are not failures of a node.
bool is_failure_of_node(const FaultAction& action) {
  return spec_of(action).takes_nodes || std::holds_alternative<Pause>(action) ||
         std::holds_alternative<DiskFault>(action) || std::holds_alternative<ClockFault>(action) ||
         fires_timer(action);
}

}  // namespace

FaultLimiter::FaultLimiter(const Scenario& scenario)
    : limits_(*scenario.limits),
      nodes_(scenario.nodes),
      crashed_(nodes_that_start_late(scenario)),
      ahead_(scenario.nodes),
      behind_(scenario.nodes) {}

void FaultLimiter::admit(const FaultAction& action, EndpointSet& who, FaultInjector& faults) {
  if (!is_failure_of_node(action)) return;
  std::erase_if(who, [&](std::uint32_t node) { return limits_.never_fail.contains(node); });
  if (takes_node_down(action)) admit_crashes(who, faults);
  if (!limits_.max_pause || !std::holds_alternative<Pause>(action)) return;
  // A second pause must not prolong the first one.
  const Instant now = faults.world().now();
  std::erase_if(who, [&](std::uint32_t node) {
    return resumed_by_.contains(node) && now <= resumed_by_.at(node);
  });
  for (const std::uint32_t node : who) resumed_by_[node] = now + *limits_.max_pause;
}

// The channels shorten the delays of the other faults of the network.
bool FaultLimiter::breaks_delay_bound(const FaultAction& action, Instant now) const {
  return limits_.max_delay && now >= limits_.stable_from &&
         fault_traits(spec_of(action).key).is_untimely();
}

void FaultLimiter::admit_crashes(EndpointSet& who, FaultInjector& faults) {
  FaultLimits::Nodes down;
  for (std::uint32_t node = 0; node < nodes_; ++node) {
    const bool recovers =
        recovered_at_.contains(node) && faults.world().now() < recovered_at_[node];
    // A node whose next sync will fail holds its place from now on.
    if (recovers || !faults.world().is_up(node) || faults.is(node, condition::killed) ||
        faults.is(node, condition::failing_disk))
      down.insert(node);
  }
  // A limit that does not bind leaves the run's random choices as they are.
  const auto binds = [&](FaultLimits::Nodes nodes, std::optional<std::uint32_t> most) {
    nodes.insert(who.begin(), who.end());
    return most && nodes.size() > *most;
  };
  EndpointSet order = who;
  if (binds(down, limits_.max_down) || binds(crashed_, limits_.max_crashed))
    faults.random().shuffle(order);
  FaultLimits::Nodes admitted;
  for (const std::uint32_t node : order) {
    if (!limits_.may_crash(node, down, crashed_)) continue;
    for (auto* nodes : {&down, &crashed_, &admitted}) nodes->insert(node);
  }
  std::erase_if(who, [&](std::uint32_t node) { return !admitted.contains(node); });
}

void FaultLimiter::started(std::uint32_t node, Instant now) {
  if (crashed_.contains(node)) recovered_at_[node] = now + limits_.recovery_time;
}

// Two clocks differ by no more than one has moved ahead and the other back.
Duration FaultLimiter::unused_skew(const EndpointSet& who, bool ahead) const {
  if (!limits_.max_skew) return longest_duration;
  Duration own;
  for (const std::uint32_t node : who) own = std::max(own, (ahead ? ahead_ : behind_)[node]);
  return *limits_.max_skew - own - std::ranges::max(ahead ? behind_ : ahead_);
}

Duration FaultLimiter::longest_jump_ahead(std::uint32_t node) const {
  return std::min(limits_.max_jump.value_or(longest_duration), unused_skew({node}, true));
}

void FaultLimiter::admit_clock(ClockFault& change, const EndpointSet& who, Duration lasts) {
  const auto record = [&](bool ahead, std::int64_t ns) {
    if (!limits_.max_skew) return;
    auto& moved = ahead ? ahead_ : behind_;
    for (const std::uint32_t node : who) moved[node] = moved[node] + Duration(ns);
  };
  const bool ahead = change.jump > Duration(0);
  const std::int64_t jump =
      std::min({std::abs(change.jump.ns()), limits_.max_jump.value_or(longest_duration).ns(),
                unused_skew(who, ahead).ns()});
  record(ahead, jump);
  change.jump = Duration(ahead ? jump : -jump);
  if (!change.drift_ppm) return;

  const bool fast = *change.drift_ppm > 0;
  const std::int64_t ns_per_ppm = lasts.ns() / 1'000'000 + 1;
  const auto ppm = static_cast<std::int32_t>(std::min<std::int64_t>(
      {std::abs(*change.drift_ppm), limits_.max_drift_ppm.value_or(INT32_MAX),
       unused_skew(who, fast).ns() / ns_per_ppm}));
  record(fast, ppm * ns_per_ppm);
  change.drift_ppm = fast ? ppm : -ppm;
  if (ppm == 0) change.drift_ppm.reset();
}

}  // namespace lockstep::sim
