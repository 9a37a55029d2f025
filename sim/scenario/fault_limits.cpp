#include "sim/scenario/fault_limits.hpp"

#include <algorithm>
#include <utility>

#include "sim/base/member_name.hpp"
#include "sim/scenario/adversary.hpp"
#include "sim/scenario/capacities.hpp"
#include "sim/scenario/fault_estimates.hpp"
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
  for (const auto& [key, limit] :
       {std::pair{"max_down", &limits.max_down}, std::pair{"max_crashed", &limits.max_crashed}}) {
    if (const auto value = reader.take(key))
      *limit = static_cast<std::uint32_t>(value->integer(0, UINT32_MAX));
  }
  limits.recovery_time = reader.duration("recovery_time", Duration());
  if (const auto value = reader.take("never_fail")) {
    for (const NodeId node : read_nodes_if_present(*value, context))
      limits.never_fail.insert(node.value() - 1);
  }
  if (const auto value = reader.take("max_pause")) limits.max_pause = value->positive_duration();
  if (const auto value = reader.take("max_drift")) limits.max_drift_ppm = read_drift_limit(*value);
  if (const auto value = reader.take("max_jump")) limits.max_jump = value->duration();
  if (const auto value = reader.take("max_skew")) limits.max_skew = value->duration();
  if (const auto value = reader.take("max_delay")) limits.max_delay = value->positive_duration();
  limits.stable_from = Instant() + reader.duration("stable_from", Duration());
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
