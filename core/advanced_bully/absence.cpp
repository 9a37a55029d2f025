// Who is down. Followers hear their leader and the leader all voters, so the absence of each is in
// some trail; whoever has noted it notes the return as well.
#include <algorithm>

#include "core/advanced_bully/advanced_bully.hpp"

namespace lockstep::advanced_bully {

void AdvancedBully::note_silent(Turn& turn) {
  const Instant since = std::get<Leading>(role_).since;
  for (const auto& [node, weight] : lists_.table().members) {
    if (node == self() || trail_.state().down.contains(node)) continue;
    if (std::max(since, peers_[node].heard) + config_.election_timeout <= turn.now)
      note(turn, audit::NodeFailed{node});
  }
}

// Followers have nothing else to say to one another.
void AdvancedBully::call_absent(Turn& turn) {
  for (const auto& [node, since] : trail_.state().down) {
    if (is_peer(node)) send(turn, node, are_you_back);
  }
}

}  // namespace lockstep::advanced_bully
