// The members of a configuration by place, and what its majorities say.
//
// While the voters change, two majorities have to agree: one of the old voters and one of the new
// ones (Raft, section 6).
#pragma once

#include <algorithm>
#include <array>
#include <cstddef>
#include <optional>
#include <vector>

#include "core/base/checkpoint_access.hpp"
#include "core/raft/configuration.hpp"
#include "core/raft/quorum.hpp"

namespace lockstep::raft {

class Electorate {
 public:
  // `self` has a place whether it is a member or not. `by_nodes`: the configuration is a list from
  // outside the log, which names no folders; a node's word counts whichever it has.
  Electorate(const Configuration& configuration, NodeId self, bool by_nodes = false);

  // Whom a server talks to, by place: sorted.
  [[nodiscard]] const std::vector<NodeId>& nodes() const { return nodes_; }
  [[nodiscard]] std::size_t own_place() const { return own_place_; }
  [[nodiscard]] std::optional<std::size_t> place_of(NodeId node) const {
    std::size_t place = std::size_t{node.value()} - 1;  // members are mostly 1, 2, 3, …
    if (place >= nodes_.size() || nodes_[place] != node) place = search(node);
    if (place == nodes_.size()) return std::nullopt;
    return place;
  }
  // The folder that the configuration names there.
  [[nodiscard]] FolderId folder_at(std::size_t place) const { return folders_[place]; }

  [[nodiscard]] bool decides(std::size_t place) const;   // among voters or outgoing
  [[nodiscard]] bool may_lead(std::size_t place) const;  // among the voters
  [[nodiscard]] bool may_lead(std::size_t place, FolderId folder) const;
  // Whether the word of a member with the folder `found` is that of the one named `named`.
  [[nodiscard]] bool is_same(FolderId named, FolderId found) const {
    return by_nodes_ || (named == found && named != FolderId{});
  }

  // The largest value that a majority has reached, and both majorities during a change.
  // `value_of(place, folder)` gives that of the member with this folder; its type's lowest value is
  // the default one.
  template <class ValueOf>
  [[nodiscard]] auto reached(ValueOf value_of) const {
    const auto by = [&](const std::vector<Seat>& seats) {
      return reached_by_majority(
          seats.size(), [&](std::size_t i) { return value_of(seats[i].place, seats[i].folder); });
    };
    return outgoing_.empty() ? by(voters_) : std::min(by(voters_), by(outgoing_));
  }
  [[nodiscard]] bool elects(const Votes& votes) const;

  friend bool operator==(const Electorate&, const Electorate&) = default;

 private:
  friend CheckpointAccess;

  struct Seat {
    std::size_t place = 0;
    FolderId folder;
    friend bool operator==(const Seat&, const Seat&) = default;
  };
  [[nodiscard]] std::size_t search(NodeId node) const;  // nodes_.size() if it has no place
  [[nodiscard]] std::vector<Seat> seats_of(const std::vector<Member>& members) const;

  std::vector<NodeId> nodes_;
  std::vector<FolderId> folders_;  // by place
  std::size_t own_place_ = 0;
  bool by_nodes_ = false;
  std::vector<Seat> voters_, outgoing_;
};

}  // namespace lockstep::raft
