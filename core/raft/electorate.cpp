#include "core/raft/electorate.hpp"

#include "core/base/check.hpp"

namespace lockstep::raft {

Electorate::Electorate(const Configuration& configuration, NodeId self, bool by_nodes)
    : by_nodes_(by_nodes) {
  nodes_.push_back(self);
  for (const auto* list : {&configuration.voters, &configuration.outgoing, &configuration.learners})
    for (const Member& member : *list) nodes_.push_back(member.node);
  std::sort(nodes_.begin(), nodes_.end());
  nodes_.erase(std::unique(nodes_.begin(), nodes_.end()), nodes_.end());
  own_place_ = *place_of(self);
  folders_.resize(nodes_.size());
  // Who is named twice has a new folder, and the voters name that one.
  for (const auto* list : {&configuration.learners, &configuration.outgoing, &configuration.voters})
    for (const Member& member : *list) folders_[*place_of(member.node)] = member.folder;
  voters_ = seats_of(configuration.voters);
  outgoing_ = seats_of(configuration.outgoing);
}

std::vector<Electorate::Seat> Electorate::seats_of(const std::vector<Member>& members) const {
  std::vector<Seat> seats;
  seats.reserve(members.size());
  for (const Member& member : members) seats.push_back({*place_of(member.node), member.folder});
  return seats;
}

std::size_t Electorate::search(NodeId node) const {
  const auto it = std::lower_bound(nodes_.begin(), nodes_.end(), node);
  if (it == nodes_.end() || *it != node) return nodes_.size();
  return static_cast<std::size_t>(it - nodes_.begin());
}

bool Electorate::decides(std::size_t place) const {
  const auto is_it = [place](const Seat& seat) { return seat.place == place; };
  return may_lead(place) || std::any_of(outgoing_.begin(), outgoing_.end(), is_it);
}

bool Electorate::may_lead(std::size_t place) const {
  return std::any_of(voters_.begin(), voters_.end(),
                     [place](const Seat& seat) { return seat.place == place; });
}

bool Electorate::may_lead(std::size_t place, FolderId folder) const {
  return std::any_of(voters_.begin(), voters_.end(), [&](const Seat& seat) {
    return seat.place == place && is_same(seat.folder, folder);
  });
}

bool Electorate::elects(const Votes& votes) const {
  const auto by = [&](const std::vector<Seat>& seats) {
    const auto granted = std::count_if(seats.begin(), seats.end(), [&](const Seat& seat) {
      return votes.granted_by(seat.place) && is_same(seat.folder, votes.folder_of(seat.place));
    });
    return static_cast<std::size_t>(granted) >= majority(seats.size());
  };
  return !voters_.empty() && by(voters_) && (outgoing_.empty() || by(outgoing_));
}

}  // namespace lockstep::raft
