// Rosters: who the members are and were, for machines that are told that (core/base/roster.hpp). It
// stands for the store beside which they run on a node, and takes the same steps: learners, a joint
// roster, the new voters alone.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/roster.hpp"
#include "sim/scenario/reader.hpp"
#include "sim/scenario/scenario.hpp"

namespace lockstep::sim {

struct RosterSettings {
  std::uint32_t members =
      0;              // the first so many nodes at first; 0: all, for good and without rosters
  bool named = true;  // false: by roster 0, until the verb name_members
  Duration every = milliseconds(50);  // between two looks at the members
};
// The keys `members`, `named` and `consent_every` of a config.
[[nodiscard]] RosterSettings read_roster_settings(Reader& config, std::uint32_t nodes);
[[nodiscard]] RosterSettings roster_settings(const Scenario& scenario);

// One of so many nodes, whose disk was wiped so many times.
[[nodiscard]] inline Seat seat_of(NodeId node, std::uint32_t wiped, std::uint32_t nodes) {
  return {node, FolderId(node.value() + std::uint64_t{wiped} * nodes)};
}

// "change_members +4 -2 learners cancel"
struct MemberWish {
  std::vector<NodeId> add, remove;
  bool learners = false, cancel = false;
};
[[nodiscard]] MemberWish wish_in(std::string_view verb);

class Rosters {
 public:
  Rosters(const RosterSettings& settings, std::uint32_t nodes);

  [[nodiscard]] const std::vector<Roster>& all() const { return all_; }  // by number, from 0
  [[nodiscard]] const Roster& newest() const { return all_.back(); }

  void name(const Seats& everybody);  // void where folders are named
  void wish(const MemberWish& wish);  // void before that, during a joint roster, and for no voters
  // The voters of the step that is due, by those who run; and that step.
  [[nodiscard]] std::optional<Seats> next(const Seats& running) const;
  void step(const Seats& voters);

 private:
  void add(Roster roster);

  std::vector<Roster> all_;
  std::vector<NodeId> wanted_;  // as voters
};

}  // namespace lockstep::sim
