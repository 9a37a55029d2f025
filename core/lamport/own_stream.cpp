// A disk can lose the end of its log, so a node that restarts may lack entries which it has
// stamped itself. It must not give their numbers to other messages.
//
// The node therefore stamps and promises nothing until it knows what its peers hold of its stream.
// It copies missing entries back. If it learns of a loss only after it has used the stream again,
// it stamps nothing more.
#include <algorithm>

#include "core/lamport/lamport.hpp"

namespace lockstep::lamport {

std::uint64_t Lamport::lost_entries() const {
  if (stream_ == nobody) return 0;
  const bool is_replicated = std::holds_alternative<Replicated>(mode_);
  Number known = count_of(agreement_.committed.upto, stream_);
  for (const NodeId node : others_) {
    if (is_replicated || is_among(roster_.voters, {node, peers_[node].folder}))
      known = std::max(known, peers_.held(node, stream_));
  }
  return known.value() - std::min(known, log_.durable(stream_)).value();
}

// The node has told no time beyond its clock at the restart, so it takes later reports for new.
bool Lamport::has_heard_quorum_since_restart() const {
  const auto is_new = [&](const Peers::Peer& peer) { return peer.reported > restart_time_; };
  if (roster_.voters.empty()) return false;
  if (std::holds_alternative<Replicated>(mode_)) return is_quorum(is_new);
  return std::all_of(roster_.voters.begin(), roster_.voters.end(), [&](const Seat& voter) {
    return held_by(voter) != nullptr && (voter.node == self_ || is_new(peers_[voter.node]));
  });
}

void Lamport::review_own_stream(Turn turn) {
  const bool could_extend = may_extend_stream();
  if (own_stream_ == OwnStream::unverified && has_heard_quorum_since_restart())
    own_stream_ = OwnStream::verified;
  if (lost_entries() == 0) {
    lacks_own_since_.reset();
  } else if (!lacks_own_since_) {
    lacks_own_since_ = turn.now;
  }
  if (!could_extend && may_extend_stream() && !is_term_open()) stamp_pending(turn.out);
}

}  // namespace lockstep::lamport
