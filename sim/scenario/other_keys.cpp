#include "sim/scenario/other_keys.hpp"

#include "sim/scenario/key.hpp"

namespace lockstep::sim {

void declare_other_keys(const Reader& top) {
  key::declare(top, "kinds", "object",
               {"Number of nodes of each [kind of machine](reference/kinds.md), in place of "
                "`nodes`. Example: `{\"store\": 5}`.",
                "The protocol's numbers"});
  key::declare(top, "topology", "object",
               {"The graph from which your own protocol gets its "
                "[neighbours](reference/kinds.md#neighbours-and-regions).",
                "All nodes are neighbours"});
  key::declare(
      top, "servers", "object",
      "[Settings in which single nodes differ](reference/scenarios.md#per-node-settings).");
  key::declare(top, "processors", "object",
               {"[Cores and costs of computing](reference/scenarios.md#processors). Without this "
                "key, steps take no time.",
                nullptr, "{}"});
  key::declare(
      top, "limits", "object",
      {"[Assumptions that hold whatever the faults say](reference/limits.md).", nullptr, "{}"});
  key::declare(
      top, "twins", "list of nodes",
      "Nodes that run as [two copies with one identity](reference/byzantine.md) from the start.");
  key::declare(
      top, "rounds", "list",
      "[Leaders and partitions for each round](reference/byzantine.md) of a Byzantine protocol.");
  key::declare(top, "adversary", "object",
               "[Messages and delays of a Byzantine adversary](reference/adversary.md).");
  key::declare(
      top, "calm", "object",
      "[The time from which a Byzantine protocol must make progress](reference/byzantine.md).");
  key::declare(top, "doubled", "list of resources",
               "Links, processors and disks that get twice their capacity, to [test a "
               "bottleneck](explanation/performance_model.md#test-a-bottleneck). Example: `[\"link "
               "n1 out\"]`.");
  key::declare(top, "explore", "object",
               {"Bounds of an [exhaustive search](reference/exploration.md).", nullptr, "{}"});
  key::declare(
      top, "schedule", "list of steps",
      "[The exact steps](reference/exploration.md#schedules) of a run, as a search writes them.");
  key::declare(top, "edits", "list",
               "[Changes to single messages and timers](reference/scenarios.md#edits), as "
               "`lockstep debug` saves them.");
  key::declare(
      top, "values", "object",
      "[Shared values](reference/scenarios.md#extends-and-values). Refer to one as `${name}`.");
  key::declare(top, "extends", "path",
               "Path of a [base scenario](reference/scenarios.md#extends-and-values). This file "
               "then lists only the differences.");
  key::declare(top, "without", "list of paths", "Paths of keys to leave out of the base scenario.");
  key::declare(top, "$schema", "path",
               "Path of the JSON schema, with which an editor completes and describes keys. "
               "Lockstep ignores it.");
  // Hosted protocols read these as the fields of a struct.
  key::declare(
      top, "faults[].submit.command", key::string,
      {"The command that the replica proposes when it next leads.", "required for HotStuff"});
  key::declare(top, "faults[].broadcast.value", key::string,
               {"The value to broadcast.", key::required});
}

}  // namespace lockstep::sim
