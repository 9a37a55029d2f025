// Nodes in an adversary's hands, and two that claim to be one.
#include <algorithm>

#include "sim/scenario/fault_estimates.hpp"
#include "sim/scenario/fault_keys.hpp"
#include "sim/scenario/key.hpp"
#include "sim/scenario/parse_targets.hpp"
#include "sim/scenario/parse_treason.hpp"
#include "sim/scenario/traitor_count.hpp"
#include "sim/world/faults/conditions.hpp"
#include "sim/world/faults/injector.hpp"
#include "sim/world/random_faults/harms.hpp"

namespace lockstep::sim {

constinit const Condition condition::disloyal{
    .name = "disloyal",
    .undo = [](FaultInjector& faults, std::uint32_t n) { faults.simulation().betray(n, nullptr); },
    .heals = false,
    .loses = true,
    .slows = false};

namespace {

constexpr Condition copied{
    .name = "copied",
    .undo = [](FaultInjector& faults, std::uint32_t n) { faults.simulation().end_copy(n); },
    .heals = false,
    .loses = true,
    .slows = false};

using Deed = Treason::Kind;

// Targets or a number. The result is empty for 0, "0 %" and "0 of all".
std::vector<Target> read_byzantine_nodes(const Value& value, const ParseContext& context) {
  std::vector<Target> targets;
  if (const auto counted = read_traitor_count(value, context.nodes)) {
    for (const NodeId node : *counted) targets.push_back({Target::Kind::node, node});
    return targets;
  }
  targets = read_nodes(value, context);
  std::erase_if(targets,
                [](const Target& one) { return one.kind == Target::Kind::some && one.count == 0; });
  return targets;
}

FaultAction read_traitor(const Value& value, const ParseContext& context) {
  Reader reader = value.object();
  Traitor traitor{read_byzantine_nodes(need_who(reader), context), {}};
  const Value does = key::need(
      reader, "does", "list",
      "The [strategies](reference/scenarios.md#adversaries) that the traitor applies, in order.");
  for (const Value& item : does.items())
    traitor.does.push_back(read_treason(item.object(), context));
  if (traitor.does.empty()) does.fail("is empty; list at least one behaviour");
  reader.finish();
  return traitor;
}

FaultAction read_twins(const Value& value, const ParseContext& context) {
  if (!value.json().is_object()) return Twins{read_byzantine_nodes(value, context), {}};
  Reader reader = value.object();
  NoneTwice none_twice;
  const Value who = need_who(reader);
  const Value second =
      key::need(reader, "second", "targets", "The nodes that talk to the second copy.");
  Twins twins{read_byzantine_nodes(who, context), read_targets(second, context)};
  none_twice.add(who, twins.who);
  none_twice.add(second, twins.second);
  reader.finish();
  return twins;
}

// One that is silent for good still hears.
void leave_traitor(const FaultAction& action, std::uint32_t nodes, Harms& harms) {
  if (corrupts_nobody(action)) return;
  harms.one_way = true;
  harms.lose(reach_of(std::get<Traitor>(action).who, nodes));
}

bool is_only_silent(const Scenario&, const FaultAction& action) {
  const std::vector<Treason>& does = std::get<Traitor>(action).does;
  return std::all_of(does.begin(), does.end(),
                     [](const Treason& treason) { return treason.kind == Deed::silent; });
}

}  // namespace

constinit const FaultSpec Traitor::spec{
    .key = "traitor",
    .read = read_traitor,
    .lasts = Lasts::may,
    .needs_disk = false,
    .strike =
        [](const Fault& fault, FaultInjector& faults, const std::vector<EndpointSet>& who) {
          for (const auto node : who[0]) {
            faults.simulation().betray(node, &std::get<Traitor>(fault.action).does);
            faults.put(node, condition::disloyal);
          }
          if (!who[0].empty())
            faults.tell("traitor", faults.names({who[0]}) + " in an adversary's hands", who[0]);
          return Hold{.condition = &condition::disloyal, .who = who[0]};
        },
    .end = [](FaultInjector& faults,
              const Hold& hold) { faults.relieve(hold, "", " in nobody's hands any more"); },
    .takes_nodes = true,
    .corrupts = Corrupts::word,
    .story = {.noun = "the treason", .looks = Looks::like_its_deeds},
    .aftermath = {.undone_by = Remedy::none,
                  .leaves = leave_traitor,
                  .late = never_late,
                  .survivable = is_only_silent},
    .draw = nullptr};

// The second copy starts with what is on the disk, and has a disk of its own from then on. Faults
// hit the first copy unless they name the second (copies.hpp). Invariants see only the first.
constinit const FaultSpec Twins::spec{
    .key = "twins",
    .read = read_twins,
    .lasts = Lasts::may,
    .needs_disk = false,
    .strike =
        [](const Fault&, FaultInjector& faults, const std::vector<EndpointSet>& who) {
          EndpointSet hit;
          for (const auto node : who[0]) {
            if (faults.is(node, copied)) continue;
            faults.simulation().add_copy(node, who[1]);
            faults.put(node, copied);
            hit.push_back(node);
          }
          const Hold hold{.condition = &copied, .who = who[0]};
          if (hit.empty()) return hold;
          faults.saw("twins");
          faults.tell("twins", "two run as " + faults.names({hit}), hit);
          return hold;
        },
    .end = [](FaultInjector& faults,
              const Hold& hold) { faults.relieve(hold, "one runs as ", ""); },
    .takes_nodes = true,
    .corrupts = Corrupts::word,
    .story = {.noun = "the twins", .looks = Looks::like_its_deeds},
    .aftermath = {.undone_by = Remedy::none,
                  .leaves = nullptr,
                  .late = never_late,
                  .survivable = never},
    .draw = nullptr};

}  // namespace lockstep::sim
