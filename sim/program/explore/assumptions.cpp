#include "sim/program/explore/assumptions.hpp"

#include <fmt/format.h>

#include <string>

#include "sim/hosted/declared_limits.hpp"
#include "sim/scenario/exploration.hpp"
#include "sim/scenario/fault_limits.hpp"
#include "sim/scenario/protocol_description.hpp"
#include "sim/search/fuzz/fault_model.hpp"
#include "sim/world/registry.hpp"

namespace lockstep::sim {
namespace {

constexpr RemarkKind undeclared_fault{"undeclared_fault"};
constexpr RemarkKind exceeded_limit{"exceeded_limit"};

void check_explored_kinds(const Scenario& scenario, const FaultModel& model, Remarks& remarks) {
  const Exploration& plan = *scenario.exploration;
  const struct {
    const char *key, *kind;
    std::size_t count;
  } bounds[] = {{"explore.losses", "lose", plan.losses},
                {"explore.duplicates", "duplicate", plan.duplicates},
                {"explore.crashes", "crash", plan.crashes},
                {"explore.wipes", "wipe", plan.wipes},
                {"explore.restarts", "restart", plan.restarts},
                {"explore.traitors", "traitor", plan.forged.size()}};
  for (const auto& [key, kind, count] : bounds) {
    if (count == 0) continue;
    if (model.has_scope()) {
      throw ScenarioError(scenario.file, {}, "fuzz",
                          "a search cannot keep its faults to targets and times; leave these keys "
                          "out, and spare nodes with limits.never_fail");
    }
    if (model.allows(kind)) continue;
    if (model.is_narrowed()) {
      throw ScenarioError(
          scenario.file, {}, key,
          "fuzz.faults does not allow " + in_quotes(kind) + "; change one of the two");
    }
    remarks.add(
        undeclared_fault,
        fmt::format("{}: {} does not declare that it tolerates '{}'", key, scenario.protocol, kind),
        key);
  }
}

// The search itself keeps to `max_down` and `never_fail`.
void check_explored_limits(const Scenario& scenario, const FaultLimits& limits) {
  const Exploration& plan = *scenario.exploration;
  if (limits.bounds_time()) {
    throw ScenarioError(scenario.file, {}, "limits",
                        "a search has no common clock; leave out the limits on times and clocks");
  }
  const std::size_t crashes = plan.crashes + plan.wipes;
  if (limits.max_crashed && crashes > 0 &&
      (plan.runs_first || crashes + scenario.down.size() > *limits.max_crashed)) {
    throw ScenarioError(scenario.file, {}, "limits.max_crashed",
                        "a search does not remember which nodes have crashed; leave this out and "
                        "set explore.crashes");
  }
}

void warn_of_declared_limits(const Scenario& scenario, const Json& written, Remarks& remarks) {
  const Exploration& plan = *scenario.exploration;
  if (!scenario.format->definition) return;
  if (hosted::is_synchronous(scenario.format->definition->description())) {
    remarks.add(exceeded_limit,
                "a search has no common clock, so it may exceed the protocol's max_delay; "
                "confirm a violation with a run that has limits.max_delay",
                "max_delay");
  }
  if (plan.crashes + plan.wipes == 0) return;
  const Json declared = hosted::declared_limits(scenario.format->definition->description());
  for (const char* key : {"max_down", "max_crashed", "never_fail"}) {
    if (!declared.contains(key) || written.value("limits", Json()).contains(key)) continue;
    const std::size_t most = plan.crashes + plan.wipes + scenario.down.size();
    if (declared[key].is_number() && declared[key].get<std::size_t>() >= most) continue;
    remarks.add(
        exceeded_limit,
        fmt::format("the search may exceed the protocol's limit {}; copy the limit to the key "
                    "'limits', or lower explore.crashes",
                    key),
        key);
  }
}

}  // namespace

Remarks check_search_assumptions(const Scenario& scenario) {
  Remarks remarks;
  const Protocol& protocol = protocol_named(scenario.protocol);
  const Json written = Json::parse(scenario.resolved);
  if (protocol.attacks)
    check_explored_kinds(scenario, FaultModel(protocol, written, scenario.file), remarks);
  if (scenario.limits) check_explored_limits(scenario, *scenario.limits);
  warn_of_declared_limits(scenario, written, remarks);
  return remarks;
}

}  // namespace lockstep::sim
