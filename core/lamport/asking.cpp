// Asking for gaps: whom a node asks for the messages that it lacks, and how often.
//
// Some nodes send to it unasked: leaders, and in multicast the owner of each stream. Everything
// else comes from one source at a time, so that a backlog travels once.
#include <algorithm>
#include <utility>

#include "core/lamport/lamport.hpp"

namespace lockstep::lamport {

bool Lamport::has_spoken(Instant now, NodeId node) const {
  const std::optional<Instant>& spoke = peers_[node].spoke;
  return spoke && now - *spoke < silence_timeout(config_);
}

// Of each stream by itself, because what was lost of one may be its last while the others go on.
// A stream that waits for this node's disk is not stuck.
bool Lamport::is_stuck(NodeId stream) const {
  return log_.last(stream) == count_of(durable_at_tick_, stream);
}

// Earlier versions answer every request with thousands of messages, so the pause doubles.
void Lamport::ask(Turn turn, NodeId node) {
  constexpr std::uint32_t most_pause_doublings = 3;
  Peers::Peer& peer = peers_[node];
  if (peer.next_request && turn.now < *peer.next_request) return;
  peer.next_request = turn.now + config_.sync * (std::int64_t{1} << peer.requests);
  peer.requests = std::min(peer.requests + 1, most_pause_doublings);
  say_holding(node, true);
  turn.out.emplace_back(Notify<Notice>{AskedForGap{node}});
}

void Lamport::ask_for_gaps(Turn turn) {
  if (!holds_copies() || fitness_.is_full()) return;
  choose_source(turn.now);
  for (const NodeId node : others_) {
    if (is_awaited(turn.now, node)) {
      if (has_spoken(turn.now, node)) ask(turn, node);
    } else {
      peers_[node].requests = 0;
      peers_[node].next_request.reset();
    }
  }
}

// The node should be sending something that has not come since the last tick.
bool Lamport::is_awaited(Instant now, NodeId node) const {
  const auto is_stuck_behind_gap = [&](const auto& parked) { return is_stuck(parked.first.first); };
  if (node == leader() && std::any_of(parked_.begin(), parked_.end(), is_stuck_behind_gap))
    return true;
  const Peers::Peer& peer = peers_[node];
  // A second leader's posts wait for this node too. Under an appointment, the Bully's coordinator
  // is none.
  const bool is_rival =
      !leads() && !is_appointed() && fitness_.claims(now, node, config_.election.heartbeat_timeout);
  return std::any_of(peer.held.begin(), peer.held.end(), [&](const auto& held) {
    const NodeId stream = held.first;
    if (held.second <= log_.last(stream) || !is_stuck(stream)) return false;
    if (is_sent_by_owner(now, stream)) return stream == peer.stream;
    if (node == source_ || node == leader()) return true;
    return is_rival && (!is_peer(leader()) || peers_.held(leader(), stream) <= log_.last(stream));
  });
}

// A source stays while it delivers. The wait doubles, because a slow link looks like a lost one.
void Lamport::choose_source(Instant now) {
  constexpr std::uint32_t most_source_doublings = 4;
  const bool multicast = std::holds_alternative<Multicast>(mode_);
  const bool collects = multicast || leads() || (fitness_.stands_aside() && leader() == nobody);
  const auto offers = [&](NodeId node) {
    if (!collects || !is_peer(node)) return false;
    const Peers::Peer& peer = peers_[node];
    if (multicast && !is_among(roster_.voters, {node, peer.folder})) return false;
    return std::any_of(peer.held.begin(), peer.held.end(), [&](const auto& held) {
      return held.second > log_.last(held.first) && !is_sent_by_owner(now, held.first);
    });
  };
  if (!offers(source_)) {
    source_changes_ = 0;
  } else if (now - source_heard_ <
             silence_timeout(config_) * (std::int64_t{1} << source_changes_)) {
    return;
  }
  // In turn, from the one after the last.
  const auto first = static_cast<std::size_t>(
      std::upper_bound(others_.begin(), others_.end(), source_) - others_.begin());
  const NodeId before = std::exchange(source_, nobody);
  for (std::size_t i = 0; i < others_.size() && source_ == nobody; ++i) {
    const NodeId node = others_[(first + i) % others_.size()];
    if (has_spoken(now, node) && offers(node)) source_ = node;
  }
  if (source_ == nobody) return;
  source_heard_ = now;
  if (source_ != before && offers(before))
    source_changes_ = std::min(source_changes_ + 1, most_source_doublings);
}

}  // namespace lockstep::lamport
