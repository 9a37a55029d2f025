// Roster: who the members are, for a machine that does not decide that itself.
//
// Whoever decides, in a node the store, tells each member the rosters that are final, at its own
// pace and perhaps not every one. Between two sets of voters stands a joint roster. Neither step
// is taken before some member's machine consents(voters of the next one) under the newest roster:
// by then it has handed over what it has promised.
#pragma once

#include <algorithm>
#include <compare>
#include <cstdint>
#include <string_view>
#include <vector>

#include "core/base/strong.hpp"

namespace lockstep {

// Drawn when the folder is made. 0: the members of this cluster are known by their nodes alone.
using FolderId = Strong<struct FolderIdTag>;

// A node together with the folder that holds its promises. With another one it is somebody else.
struct Seat {
  NodeId node;
  FolderId folder;  // 0 in a cluster that names folders: not heard of yet, and counts for nothing
  static constexpr std::string_view name = "member";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("node", self.node);
    visit("folder", self.folder);
  }
  friend auto operator<=>(const Seat&, const Seat&) = default;
};
using Seats = std::vector<Seat>;  // sorted, and no node twice

[[nodiscard]] inline bool is_among(const Seats& seats, const Seat& seat) {
  return std::binary_search(seats.begin(), seats.end(), seat);
}

// Ascends, with gaps. 0 is the list that a cluster goes by until it names folders: under it a
// machine says and writes only what a version without rosters understands.
using RosterNumber = Strong<struct RosterNumberTag>;

struct Roster {
  RosterNumber number;
  Seats voters;                  // a quorum of these decides …
  Seats outgoing;                // … and one of these, while the voters change
  std::vector<NodeId> learners;  // are told, and decide nothing

  [[nodiscard]] bool names_folders() const { return number != RosterNumber(); }
  [[nodiscard]] bool is_joint() const { return !outgoing.empty(); }
  // Whether it takes the place of that one; any does of one without voters.
  [[nodiscard]] bool follows(const Roster& other) const {
    return !voters.empty() && (other.voters.empty() || other.number < number);
  }
  // As this roster would name it.
  [[nodiscard]] Seat named(const Seat& seat) const {
    return {seat.node, names_folders() ? seat.folder : FolderId()};
  }
  [[nodiscard]] std::vector<NodeId> nodes() const;  // of all three lists, sorted, each once

  static constexpr std::string_view name = "roster";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("number", self.number);
    visit("voters", self.voters);
    visit("outgoing", self.outgoing);
    visit("learners", self.learners);
  }
  friend bool operator==(const Roster&, const Roster&) = default;
};

// Number 0, with the nodes 1..count as its voters.
[[nodiscard]] Roster roster_of(std::uint32_t count);

}  // namespace lockstep
