#include "sim/scenario/fault_limits.hpp"

#include <algorithm>
#include <utility>

#include "sim/base/member_name.hpp"
#include "sim/scenario/adversary.hpp"
#include "sim/scenario/capacities.hpp"
#include "sim/scenario/fault_estimates.hpp"
#include "sim/scenario/key.hpp"
#include "sim/scenario/parse_targets.hpp"
#include "sim/scenario/rounds.hpp"
#include "sim/scenario/units.hpp"

namespace lockstep::sim {
namespace {

constexpr std::int64_t ppm_of_whole = 1'000'000;

std::int32_t read_drift_limit(const Value& value) {
  const std::string text = value.json().is_string() ? value.string() : "";
  std::int64_t ppm = parse_ppm(text).value_or(-1);
  if (const auto share = parse_ratio(text))
    ppm = ppm_of_whole * share->numerator / share->denominator;
  if (ppm < 0 || ppm > ppm_of_whole / 2)
    value.fail(R"(expected a drift from 0 to 50 %; write it as "10 %" or "200 ppm")");
  return static_cast<std::int32_t>(ppm);
}

FaultLimits read_limit_keys(Reader reader, const ParseContext& context) {
  FaultLimits limits;
  key::read(
      reader, "max_down", key::Integer{0, UINT32_MAX}, limits.max_down,
      "The most nodes that are crashed, or have not started, at one time. A node counts from the "
      "moment that `fail_sync` hits it. A node that is paused or cut off does not count.");
  key::read(reader, "max_crashed", key::Integer{0, UINT32_MAX}, limits.max_crashed,
            "The most different nodes that are ever down in a run. These may crash repeatedly.");
  key::read(reader, "recovery_time", key::duration, limits.recovery_time,
            "The time for which a restarted node still counts towards `max_down`, for example to "
            "copy its state again.");
  if (const auto value =
          key::take(reader, "never_fail", "list of nodes",
                    "Nodes, ranges such as `\"n1..n3\"`, and kinds of machine. They never crash, "
                    "pause or turn Byzantine, and their clocks and disks stay correct. They can "
                    "still be slow or cut off. Nodes that the cluster lacks are ignored.")) {
    for (const NodeId node : read_nodes_if_present(*value, context))
      limits.never_fail.insert(node.value() - 1);
  }
  key::read(reader, "max_pause", key::positive_duration, limits.max_pause,
            "The longest pause. A node's next pause begins more than this time after its previous "
            "one began.");
  if (const auto value = key::take(reader, "max_drift", "ratio or ppm",
                                   "The most by which a clock runs fast or slow, up to 50 %."))
    limits.max_drift_ppm = read_drift_limit(*value);
  key::read(reader, "max_jump", key::duration, limits.max_jump,
            "The longest single jump of a clock. With 0, clocks never jump.");
  key::read(reader, "max_skew", key::duration, limits.max_skew,
            "The largest difference between two clocks, from all jumps and drift together.");
  key::read(reader, "max_delay", key::positive_duration, limits.max_delay,
            "[A bound on the delay of messages](reference/limits.md#bound-the-delays). Only "
            "scenarios have this key.");
  Duration stable_from;
  key::read(reader, "stable_from", key::duration, stable_from,
            "The time from which `max_delay` holds. Only scenarios have this key.");
  limits.stable_from = Instant() + stable_from;
  reader.finish();
  if (reader.has("stable_from") && !limits.max_delay)
    reader.fail("stable_from", "has no effect without 'max_delay'; add that limit");
  if (limits.recovery_time > Duration(0) && !limits.max_down)
    reader.fail("recovery_time", "has no effect without 'max_down'; add that limit");
  return limits;
}

// A link that is busy or loses messages cannot promise when they arrive.
void require_timely_network(const Value& value, const FaultLimits& limits,
                            const Scenario& scenario) {
  if (narrowest_link(scenario) || !scenario.network.platform.empty() ||
      has_fault<Throttle>(scenario)) {
    value.fail(
        "'max_delay' cannot hold on links of limited bandwidth; leave out the bandwidths, "
        "network.platform and 'throttle'");
  }
  if (limits.stable_from == Instant() && !scenario.network.loss.never())
    value.fail("'max_delay' cannot hold with network.loss; leave that out, or add 'stable_from'");
}

}  // namespace

bool FaultLimits::may_crash(std::uint32_t node, const Nodes& down, const Nodes& crashed) const {
  const auto fits = [node](const Nodes& nodes, std::optional<std::uint32_t> most) {
    return !most || nodes.size() + (nodes.contains(node) ? 0 : 1) <= *most;
  };
  return !never_fail.contains(node) && fits(down, max_down) && fits(crashed, max_crashed);
}

bool FaultLimits::bounds_time() const {
  return recovery_time > Duration(0) || max_pause || max_drift_ppm || max_jump || max_skew ||
         max_delay;
}

FaultLimits::Nodes nodes_that_start_late(const Scenario& scenario) {
  FaultLimits::Nodes late;
  for (const NodeId node : scenario.down) late.insert(node.value() - 1);
  for (const Fault& fault : scenario.faults) {
    const auto* restart = std::get_if<Restart>(&fault.action);
    if (restart == nullptr || fault.when != Fault::When::at || fault.from != Instant()) continue;
    for (const auto number : reach_of(restart->who, scenario.nodes).nodes) late.erase(number - 1);
  }
  return late;
}

bool corrupts_spared_node(const Scenario& scenario, const FaultLimits& limits) {
  return scenario.byzantine && std::ranges::any_of(scenario.byzantine->faulty(), [&](NodeId node) {
           return limits.never_fail.contains(node.value() - 1);
         });
}

std::shared_ptr<const FaultLimits> read_fault_limits(Reader& top, const ParseContext& context,
                                                     const Scenario& scenario) {
  const auto value = top.take("limits");
  const byzantine::AdversaryPlan* const adversary = byzantine::adversary_of(scenario);
  if (adversary != nullptr && adversary->chooses_delays() &&
      !(value && value->json().contains("max_delay")))
    top.fail("adversary", "'slow' and 'code' need a bound on delays; add limits.max_delay");
  if (!value) return nullptr;
  FaultLimits limits = read_limit_keys(value->object(), context);
  const FaultLimits::Nodes late = nodes_that_start_late(scenario);
  for (const std::uint32_t node : late) {
    if (limits.may_crash(node, late, late)) continue;
    top.fail("down", "'limits' does not allow " + name_of_endpoint(NodeId(node + 1)) +
                         " to begin down; name fewer nodes, or change the limits");
  }
  if (corrupts_spared_node(scenario, limits))
    value->fail(std::string(adversary ? "'adversary', " : "") +
                "'twins' or 'rounds' makes a node of 'never_fail' Byzantine; choose another node");
  if (limits.max_delay) require_timely_network(*value, limits, scenario);
  return std::make_shared<const FaultLimits>(std::move(limits));
}

}  // namespace lockstep::sim
