// What the debugger's page shows at one position of a run. Each view repeats the run from its
// start. page/debug.js reads the JSON.
//
// The page offers each entry of a list `actions` as a button: {"label", "edit", "advances"}. The
// edit is an entry for the scenario's `edits`, without its step, or a line for its `schedule`.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "sim/program/run/execute.hpp"
#include "sim/scenario/document.hpp"
#include "sim/scenario/faults.hpp"

namespace lockstep::sim::debugger {

// A position is the number of steps taken, or in a schedule the number of lines followed. The
// position after the last step is the end of the run, with its final checks.
struct Destination {
  std::uint64_t position = 0;
  // If set, the run stops earlier at the first violation or trigger that comes after this position.
  std::optional<std::uint64_t> watch_after;
  std::optional<Trigger> trigger;
  bool until_operation_ends = false;  // a client's operation; this counts as a trigger
};

struct View {
  Json state;
  std::string diagram;  // JSON text
};

[[nodiscard]] View view_of_run(Scenario scenario, FabricKind fabric,
                               const Destination& destination);
// REQUIRES: the scenario has a schedule.
[[nodiscard]] View view_of_schedule(Scenario scenario, const Destination& destination);

[[nodiscard]] inline Json action(const std::string& label, Json edit, bool advances = false) {
  return {{"label", label}, {"edit", std::move(edit)}, {"advances", advances}};
}

}  // namespace lockstep::sim::debugger
