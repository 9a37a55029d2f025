#include "core/base/roster.hpp"

namespace lockstep {

std::vector<NodeId> Roster::nodes() const {
  std::vector<NodeId> all = learners;
  for (const Seats* seats : {&voters, &outgoing}) {
    for (const Seat& seat : *seats) all.push_back(seat.node);
  }
  std::sort(all.begin(), all.end());
  all.erase(std::unique(all.begin(), all.end()), all.end());
  return all;
}

Roster roster_of(std::uint32_t count) {
  Roster roster;
  for (std::uint32_t n = 1; n <= count; ++n) roster.voters.push_back({NodeId(n), {}});
  return roster;
}

}  // namespace lockstep
