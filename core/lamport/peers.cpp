#include "core/lamport/peers.hpp"

#include <algorithm>

namespace lockstep::lamport {

namespace {

void note_held(Peers::Peer& peer, NodeId stream, Number number, bool asks, bool resends) {
  Number& held = peer.held[stream];
  Number& sent = peer.sent[stream];
  const bool has_lost = number < held;
  held = asks ? number : std::max(held, number);
  sent = asks && (resends || has_lost) ? held : std::max(sent, held);
}

}  // namespace

void Peers::go_by(const Roster& roster) {
  FlatMap<NodeId, Peer> staying;
  for (const NodeId node : roster.nodes()) (staying[node] = peers_[node]).brought.reset();
  peers_ = std::move(staying);
  roster_ = roster.number;
}

void Peers::heard(NodeId node, const Holding& holding, bool resends) {
  Peer& peer = (*this)[node];
  peer.known = true;
  peer.stream = node;
  const bool asks = holding.asks && holding.time >= peer.reported;
  peer.reported = std::max(peer.reported, holding.time);
  for (const auto& [stream, its] : peers_) {
    if (stream.value() <= holding.numbers.size())
      note_held(peer, stream, holding.numbers[stream.value() - 1], asks, resends);
  }
}

void Peers::heard(NodeId node, const MemberHolding& holding, bool resends) {
  Peer& peer = (*this)[node];
  if (peer.folder != holding.folder) peer = {};
  peer.known = true;
  peer.folder = holding.folder;
  peer.stream = std::max(peer.stream, holding.stream);
  const bool asks = holding.asks && holding.time >= peer.reported;
  peer.reported = std::max(peer.reported, holding.time);
  if (asks && resends) peer.sent = peer.held;  // also of streams that it has nothing of
  for (const auto& [stream, held] : peer.held) {
    if (asks && holding.held.find(stream) == nullptr) note_held(peer, stream, {}, asks, resends);
  }
  for (const auto& [stream, number] : holding.held) note_held(peer, stream, number, asks, resends);
  if (!peer.brought && holding.roster == roster_) peer.brought = holding.held;
}

Counts Peers::pass_over_dropped(NodeId node, const Log& log) {
  Peer& peer = (*this)[node];
  Counts lacked;
  for (const auto& [stream, durable] : log.durable()) {
    const Number sent = count_of(peer.sent, stream);
    if (peer.known && (stream != peer.stream || sent < peer.own_wanted) &&
        sent < log.dropped(stream))
      lacked[stream] = peer.sent[stream] = log.dropped(stream);
  }
  return lacked;
}

void Peers::forget() {
  for (auto& [node, peer] : peers_) {
    peer.known = false;
    peer.sent = peer.held;
    peer.window = {};
  }
}

std::vector<Entry> Peers::next(NodeId node, const Log& log, NodeId only, Limits limits) {
  Peer& peer = (*this)[node];
  std::vector<Entry> entries;
  if (!peer.known) return entries;
  std::uint64_t room = std::uint64_t{limits.in_flight} -
                       std::min<std::uint64_t>(limits.in_flight, in_flight(peer, log));
  room = std::min<std::uint64_t>(room, limits.entries);
  std::size_t bytes = 0;
  for (const auto& [stream, durable] : log.durable()) {
    const Number last = stream == peer.stream ? std::min(durable, peer.own_wanted) : durable;
    if (last == Number() || (only != nobody && stream != only)) continue;
    Number& sent = peer.sent[stream];
    for (; room > 0 && sent < last; --room) {
      const Entry& entry = log.at(stream, sent.next());
      if (bytes + entries.size() * Log::entry_bytes >= limits.window) return entries;
      bytes += entry.text.size();
      if (bytes > limits.bytes && !entries.empty()) return entries;
      entries.push_back(entry);
      ++sent;
    }
  }
  return entries;
}

bool Peers::ahead(NodeId node, const Counts& here, const Counts& before) const {
  for (const auto& [stream, held] : (*this)[node].held) {
    const Number last = count_of(here, stream);
    if (held > last && last == count_of(before, stream)) return true;
  }
  return false;
}

bool Peers::ahead(NodeId node, const std::vector<Number>& here,
                  const std::vector<Number>& before) const {
  const auto by_stream = [](const std::vector<Number>& numbers) {
    Counts counts;
    for (std::uint32_t i = 0; i < numbers.size(); ++i) counts[NodeId(i + 1)] = numbers[i];
    return counts;
  };
  return ahead(node, by_stream(here), by_stream(before));
}

std::uint64_t Peers::in_flight(const Peer& peer, const Log& log) {
  std::uint64_t sum = 0;
  for (const auto& [stream, sent] : peer.sent) {
    const Number over = std::max(count_of(peer.held, stream), log.dropped(stream));
    sum += sent.value() - std::min(sent, over).value();
  }
  return sum;
}

}  // namespace lockstep::lamport
