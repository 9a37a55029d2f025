// Sending copies: each node gets what it lacks, within its window (window.hpp).
//
// A node that asks for a gap cannot know whether the gap is lost or still under way. Its request
// therefore causes a resend only once the window's timeout has passed too.
#include <algorithm>
#include <utility>

#include "core/lamport/lamport.hpp"

namespace lockstep::lamport {

void Lamport::note_report(Instant now, NodeId from, bool asks) {
  Peers::Peer& peer = peers_[from];
  for (const auto& [stream, held] : peer.held)
    peer.window.acknowledge(now, config_, {stream.value(), 0}, {stream.value(), held.value()});
  if (!asks) return;
  peer.asked = now;
  if (peer.window.is_empty()) peer.sent = peer.held;
}

// A leader sends whatever it holds. In multicast, every node sends what it has stamped itself.
// Other messages are relayed only to a node that has recently asked.
void Lamport::pump(Instant now) {
  const bool multicast = std::holds_alternative<Multicast>(mode_);
  const bool pushes = multicast || leads();
  for (const NodeId node : others_) {
    Peers::Peer& peer = peers_[node];
    const bool relays = peer.asked && now - *peer.asked < silence_timeout(config_);
    if ((!pushes && !relays) || !takes_copies(node)) continue;
    if (peer.window.is_overdue(now, config_) && peer.asked &&
        peer.window.oldest_sent() < *peer.asked) {
      peer.window.time_out();
      peer.sent = peer.held;
    }
    if (Counts dropped = peers_.pass_over_dropped(node, log_); !dropped.empty())
      send_copies(node, std::move(dropped), packed(note_of_dropped()));
    // Posts wait for the node's own stream, so a backlog of other streams comes second.
    std::uint64_t sent = stream_ == nobody ? 0 : copy_to(now, node, stream_, 0);
    if (multicast && !relays) continue;
    for (const auto& [stream, durable] : log_.durable()) {
      if (stream == peer.stream ? count_of(peer.sent, stream) < peer.own_wanted
                                : stream != stream_ && !is_sent_by_owner(now, stream))
        sent = copy_to(now, node, stream, sent);
    }
  }
}

bool Lamport::takes_copies(NodeId node) const {
  if (!roster_.names_folders() || std::holds_alternative<Replicated>(mode_)) return true;
  return votes() && peers_[node].brought && is_among(roster_.voters, {node, peers_[node].folder});
}

bool Lamport::is_sent_by_owner(Instant now, NodeId stream) const {
  const NodeId owner = node_of(stream);
  return std::holds_alternative<Multicast>(mode_) && is_peer(owner) &&
         peers_[owner].stream == stream && has_spoken(now, owner) &&
         is_among(roster_.voters, {owner, peers_[owner].folder});
}

// `sent` counts the bytes that this step sends to the node. Returns its new value.
std::uint64_t Lamport::copy_to(Instant now, NodeId node, NodeId stream, std::uint64_t sent) {
  Peers::Peer& peer = peers_[node];
  while (sent < Window::step_bytes && count_of(peer.sent, stream) < log_.durable(stream)) {
    const Limits limits{config_.max_entries, config_.max_bytes, config_.max_in_flight,
                        peer.window.room(config_)};
    std::vector<Entry> entries = peers_.next(node, log_, stream, limits);
    if (entries.empty()) break;
    std::uint64_t bytes = 0;
    for (const Entry& entry : entries) bytes += Log::entry_bytes + entry.text.size();
    peer.window.sent(now, {stream.value(), entries.back().number.value()}, bytes);
    sent += bytes;
    send_copies(node, {}, std::move(entries));
  }
  return sent;
}

void Lamport::send_copies(NodeId to, Counts dropped, std::vector<Entry> entries) {
  if (roster_.names_folders())
    return send(to, MemberCopies{{}, roster_.number, std::move(dropped), std::move(entries)});
  send(to, Copies{{}, std::move(entries)});
}

}  // namespace lockstep::lamport
