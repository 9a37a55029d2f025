// The kinds of faults that scenarios of a protocol are drawn with. Which of them it claims to
// survive stands in its record (sim/world/protocol.hpp); what it does not survive is shown by
// stories that expect the violation.
#pragma once

#include <cstdint>
#include <initializer_list>
#include <string_view>
#include <vector>

#include "sim/scenario/document.hpp"
#include "sim/scenario/faults.hpp"
#include "sim/world/random_faults/dice.hpp"
#include "sim/world/random_faults/stage.hpp"

namespace lockstep::sim {

struct FaultKind {
  const char* name;                         // the action's key in a scenario
  Json (*draw)(Dice&, const Stage&);        // its value
  Lasts ending;                             // takes "for"
  std::vector<std::string_view> undone_by;  // the actions that undo every fault of this kind, in
                                            // their order; none when there is nothing to undo
  std::uint32_t least_nodes = 1;
  bool (*fits)(const Stage&) = nullptr;  // where it is not for every scenario
  // It damages a disk for good: only a minority may be hit where progress is owed.
  bool spoils = false;
  bool loses_writes = false;  // that were acknowledged, by intent

  [[nodiscard]] bool on(const Stage& stage) const {
    return stage.nodes >= least_nodes && (fits == nullptr || fits(stage));
  }
};

// As they are drawn for most protocols. add_protocol() rejects a kind that has no generator.
[[nodiscard]] std::vector<FaultKind> usual(std::initializer_list<std::string_view> names);
// Of a protocol that keeps nothing on its disk.
[[nodiscard]] FaultKind crash_without_disk();
// One node is told a verb of the protocol.
[[nodiscard]] FaultKind told(const char* verb, std::vector<std::string_view> undone_by = {});

// Whether a fault of this kind that was drawn like this takes "for".
[[nodiscard]] Lasts ending_of(const FaultKind& kind, const Json& value);

// Witnesses that no drawn scenario can lead to, by the nature of what is drawn, each with the
// reason; coverage does not ask for them.
struct Unreachable {
  std::string_view witness, why;
};

}  // namespace lockstep::sim
