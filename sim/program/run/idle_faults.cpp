#include "sim/program/run/idle_faults.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "sim/scenario/document.hpp"
#include "sim/scenario/exploration.hpp"
#include "sim/scenario/fault_traits.hpp"
#include "sim/scenario/formats.hpp"
#include "sim/scenario/program_files.hpp"
#include "sim/scenario/rounds.hpp"
#include "sim/scenario/server_faults.hpp"
#include "sim/scenario/traitor_count.hpp"
#include "sim/world/idle_remarks.hpp"

namespace lockstep::sim {
namespace {

bool was_seen(const Outcome& outcome, std::string_view condition) {
  return std::ranges::count(outcome.witnesses, condition) > 0;
}

const FaultTraits& traits_in(const Scenario& scenario, const std::string& kind) {
  return runs_programs(*scenario.format) ? traits_for_servers(kind) : fault_traits(kind);
}

// Why the faults of this kind changed nothing although they struck. Empty if they may have.
std::string_view why_void(const Scenario& scenario, const Outcome& outcome,
                          const std::string& kind) {
  if (!outcome.messages) return {};  // real nodes do not show every effect
  const FaultTraits& traits = traits_in(scenario, kind);
  // The table's reasons for damage speak of records, which the disks of servers do not have.
  if (traits.family == FaultTraits::Family::damage && runs_programs(*scenario.format))
    return was_seen(outcome, traits.sign) ? "" : "it met no written file on a node with power";
  if (!traits.sign.empty()) return was_seen(outcome, traits.sign) ? "" : traits.why_idle;
  if (kind == "slow_disk" && !scenario.format->has_records) return "the protocol stores nothing";
  if (kind == "clock" && !was_seen(outcome, "clock_jumped") && !was_seen(outcome, "clock_drifted"))
    return "it changed no clock";
  // A cut also resets idle connections.
  if (traits.is_cut && outcome.messages->lost.cut == 0 && !scenario.network.connections)
    return "it met no message";
  return {};
}

struct ListedFaults {
  std::vector<std::size_t> places;
  bool needs_running_node = false, is_server_order = false;
};

std::map<std::string, ListedFaults> faults_by_kind(const Scenario& scenario) {
  std::map<std::string, ListedFaults> kinds;
  for (std::size_t i = 0; i < scenario.faults.size(); ++i) {
    const Fault& fault = scenario.faults[i];
    // The run itself reports a fault whose event never came.
    if (fault.when == Fault::When::event && fault.trigger.kind != Trigger::Kind::struck) continue;
    if (corrupts_nobody(fault.action)) continue;
    ListedFaults& listed = kinds[key_of(fault.action)];
    listed.places.push_back(i);
    const auto* const tell = std::get_if<Tell>(&fault.action);
    // A server itself says when it could not carry out an order.
    listed.is_server_order = tell != nullptr && ServerOrder::of_verb(tell->verb);
    listed.needs_running_node = std::holds_alternative<Crash>(fault.action) ||
                                std::holds_alternative<Pause>(fault.action) ||
                                std::holds_alternative<Tell>(fault.action);
  }
  std::erase_if(kinds, [](const auto& kind) { return fault_traits(kind.first).is_remedy(); });
  return kinds;
}

std::uint64_t hits_of(const Outcome& outcome, std::string_view kind, bool needs_running_node) {
  std::uint64_t hits = 0;
  for (const Struck& one : outcome.struck) {
    if (one.kind == kind && !(needs_running_node && one.role == "down")) hits += one.times;
  }
  return hits;
}

void note_idle_traitors(const Scenario& scenario, Outcome& outcome) {
  // By Treason::Kind.
  constexpr const char* conditions[] = {"kept_silent", "lied",   "equivocated",
                                        "replayed",    "forged", "forged"};
  std::map<Treason::Kind, std::vector<std::string>> places;
  const auto add = [&](const Treason& treason, const std::string& place) {
    if (was_seen(outcome, conditions[static_cast<std::size_t>(treason.kind)])) return;
    std::vector<std::string>& listed = places[treason.kind];
    if (listed.empty() || listed.back() != place) listed.push_back(place);
  };
  // If no such fault has struck, another note says so.
  const std::size_t faults = hits_of(outcome, "traitor", false) > 0 ? scenario.faults.size() : 0;
  for (std::size_t i = 0; i < faults; ++i) {
    if (corrupts_nobody(scenario.faults[i].action)) continue;
    if (const auto* traitor = std::get_if<Traitor>(&scenario.faults[i].action)) {
      for (const Treason& treason : traitor->does) add(treason, join_path("faults", i));
    }
  }
  if (scenario.byzantine) {
    for (const byzantine::Round& round : scenario.byzantine->rounds) {
      for (const byzantine::Change& change : round.changes) add(change.does, "rounds");
    }
  }
  for (const auto& [kind, listed] : places) {
    outcome.remarks.add(idle_traitor,
                        fmt::format("the traitors' behaviour '{}' in {} had no effect on any "
                                    "message; check that they send the message that it names",
                                    name_of(kind), fmt::join(listed, ", ")),
                        std::string(name_of(kind)));
  }
}

}  // namespace

void note_idle_faults(const Scenario& scenario, Outcome& outcome) {
  if (!outcome.violations.empty()) return;  // the run may have ended before its faults
  if (scenario.exploration && scenario.exploration->schedule) return;
  for (const auto& [kind, listed] : faults_by_kind(scenario)) {
    // A node that is down meets a lasting fault only if it is restarted.
    const bool needs_running_node = listed.needs_running_node || !was_seen(outcome, "restarted");
    const std::uint64_t hits =
        hits_of(outcome, kind, needs_running_node && kind != "wipe" && !listed.is_server_order);
    const std::string_view cause = hits == 0 ? "" : why_void(scenario, outcome, kind);
    const std::size_t count = listed.places.size();
    if (hits >= count && cause.empty()) continue;
    const bool is_partly = hits > 0 && cause.empty();
    outcome.remarks.add(
        idle_fault,
        fmt::format("{}faults[{}] ({}) had no effect{}; check the times, targets and limits",
                    is_partly ? fmt::format("at least {} of ", count - hits) : "",
                    fmt::join(listed.places, "], faults["), kind,
                    cause.empty() ? "" : fmt::format(", because {}", cause)),
        kind);
  }
  if (outcome.messages) note_idle_traitors(scenario, outcome);
}

}  // namespace lockstep::sim
