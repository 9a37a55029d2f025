#include "sim/search/fuzz/declared_limits.hpp"

#include <utility>

#include "sim/hosted/declared_limits.hpp"
#include "sim/scenario/fault_limits.hpp"
#include "sim/scenario/generated.hpp"
#include "sim/scenario/read_draft.hpp"
#include "sim/world/random_faults/stage.hpp"

namespace lockstep::sim {
namespace {

Scenario parse_without(Json scenario, std::initializer_list<const char*> keys) {
  for (const char* key : keys) scenario.erase(key);
  return read_generated("limited", scenario);
}

// An adversary may need the limit on delays.
Json without_node_limits(Json scenario) {
  for (const char* key : {"max_down", "max_crashed", "recovery_time", "never_fail"})
    scenario["limits"].erase(key);
  return scenario;
}

void fit_start_to_limits(Json& scenario, const DraftFaults& faults) {
  const Scenario parsed = read_draft("limited", without_node_limits(scenario), faults);
  const auto limits = parse_without(scenario, {"down", "twins", "rounds", "adversary", "calm",
                                               "faults", "edits", "expect"})
                          .limits;
  if (corrupts_spared_node(parsed, *limits)) {
    for (const char* key : {"twins", "rounds", "adversary"}) scenario.erase(key);
  }
  const FaultLimits::Nodes late = nodes_that_start_late(parsed);
  FaultLimits::Nodes kept;
  scenario.erase("down");
  for (const NodeId id : parsed.down) {
    const std::uint32_t node = id.value() - 1;
    if (late.contains(node) && !limits->may_crash(node, kept, kept)) continue;
    if (late.contains(node)) kept.insert(node);
    scenario["down"].push_back(node_name(id.value()));
  }
}

}  // namespace

void add_declared_limits(Json& settings, const DraftFaults& faults, const ProtocolFormat& format) {
  if (format.definition == nullptr) return;
  Json limits = hosted::declared_limits(format.definition->description());
  if (limits.is_null()) return;
  if (settings.contains("limits")) limits.update(settings["limits"]);
  settings["limits"] = std::move(limits);
  if (settings.contains("down") || settings.contains("twins") || settings.contains("rounds") ||
      settings.contains("adversary"))
    fit_start_to_limits(settings, faults);
}

Json with_declared_limits(Json scenario, const ProtocolFormat& format) {
  Draft draft = draft_of(std::move(scenario));
  add_declared_limits(draft.settings, draft.faults, format);
  return written_scenario(std::move(draft));
}

}  // namespace lockstep::sim
