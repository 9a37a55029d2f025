// The scenario key `limits`: assumptions that hold in a run whatever its faults say. The fuzzer
// copies them from a protocol's Fuzzing, and sim/world/faults/limiter.hpp enforces them.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <set>
#include <string_view>

#include "core/base/time.hpp"

namespace lockstep::sim {

class Reader;
struct ParseContext;
struct Scenario;

struct FaultLimits {
  using Nodes = std::set<std::uint32_t>;  // counted from 0

  std::optional<std::uint32_t> max_down;     // at one time
  std::optional<std::uint32_t> max_crashed;  // different nodes in the whole run
  Duration recovery_time;                    // for which a restarted node still counts as down
  Nodes never_fail;
  std::optional<Duration> max_pause;
  std::optional<std::int32_t> max_drift_ppm;
  std::optional<Duration> max_jump;
  std::optional<Duration> max_skew;  // between any two clocks
  // A message arrives less than `max_delay` after it was sent, or after `stable_from` if that is
  // later. The channels enforce this.
  std::optional<Duration> max_delay = {};
  Instant stable_from = {};

  // Whether the limits hold if `node` joins the nodes that are down, and those that ever were.
  [[nodiscard]] bool may_crash(std::uint32_t node, const Nodes& down, const Nodes& crashed) const;
  // Whether a limit is about time, which a search without a clock cannot respect.
  [[nodiscard]] bool bounds_time() const;
};

// The nodes of `down`, except those that a fault restarts at 0 s.
[[nodiscard]] FaultLimits::Nodes nodes_that_start_late(const Scenario& scenario);
// Whether `twins`, `rounds` or `adversary` makes a node Byzantine that must never fail.
[[nodiscard]] bool corrupts_spared_node(const Scenario& scenario, const FaultLimits& limits);

// Null if the key is absent. Call this when the faults and the rounds have been read.
[[nodiscard]] std::shared_ptr<const FaultLimits> read_fault_limits(Reader& top,
                                                                   const ParseContext& context,
                                                                   const Scenario& scenario);

}  // namespace lockstep::sim
