// Copies: everybody gets what it does not hold, and asks where it does not come.
#include <algorithm>

#include "core/lamport/lamport.hpp"

namespace lockstep::lamport {

void Lamport::hear(NodeId from, const Holding& holding) {
  if (roster_.names_folders()) return;  // whose folder holds that is not said
  has_heard_ = true;
  peers_.heard(from, holding);
  heard(from, {holding.time, holding.stamped}, holding.asks);
}

// Who has gone on to a later roster has handed over what it held: what it takes after that must not
// count towards a majority of this one.
void Lamport::hear(Instant now, NodeId from, const MemberHolding& holding) {
  if (holding.roster > roster_.number) return;
  has_heard_ = true;
  peers_.heard(from, holding);
  peers_[from].heard = now;
  heard(from, holding.stream == nobody ? Promise() : Promise{holding.time, holding.stamped},
        holding.asks);
}

void Lamport::heard(NodeId from, Promise promise, bool asks) {
  if (std::holds_alternative<Multicast>(mode_)) {
    pass(peers_[from].stream, promise.time, promise.count);
  } else if (leads()) {
    commit();
  }
  if (asks) copy_to(from, nobody);
}

void Lamport::take(NodeId from, const MemberCopies& copies, Out& out) {
  if (!roster_.names_folders() || !holds_copies()) return;
  if (std::holds_alternative<Multicast>(mode_) && copies.roster != roster_.number) return;
  pass_over(copies.dropped);
  take(from, copies.time, copies.entries, out);
}

void Lamport::take(NodeId from, LamportTime told, const std::vector<Entry>& entries, Out& out) {
  peers_[from].owed = true;
  for (const Entry& entry : entries) {
    if (!fits(told, entry)) continue;
    const NodeId stream = entry.stamp.node;
    const Place place{stream, entry.number};
    if (entry.number <= log_.last(stream) || parked_.contains(place)) continue;
    highest_arrived_ = std::max(highest_arrived_, entry.stamp);
    if (entry.stamp < std::max(highest_arrived_, log_.highest())) ++out_of_order_;
    if (is_late(entry) && !is_caught_up_on(from, entry)) {
      ++violations_;
      out.emplace_back(Notify<Notice>{CausalityViolation{entry.stamp, log_.highest()}});
    }
    if (entry.number == log_.last(stream).next()) {
      if (entry.stamp > last_stamp(stream)) accept(entry);
      unpark(stream);
      continue;
    }
    if (parked_.size() < config_.max_in_flight) parked_.emplace(place, entry);
    if (asked_) continue;
    asked_ = true;
    say_holding(from, true);
    out.emplace_back(Notify<Notice>{AskedForGap{from}});
  }
}

// What no node that keeps to the protocol says is left out.
bool Lamport::fits(LamportTime told, const Entry& entry) const {
  const NodeId stream = entry.stamp.node;
  const bool is_anothers =
      roster_.names_folders() ? stream != nobody && stream != stream_ : is_peer(stream);
  return is_anothers && entry.stamp.time <= told && entry.number > Number{} &&
         entry.text.size() <= config_.max_text_bytes;
}

bool Lamport::is_late(const Entry& entry) const {
  return std::holds_alternative<Replicated>(mode_) && entry.stamp < log_.highest();
}

// A leader collects what others stamped, and passes it on. What a sender has said to hold, or may
// have held before it first said so, was missed when it was fresh.
bool Lamport::is_caught_up_on(NodeId from, const Entry& entry) const {
  const NodeId stream = entry.stamp.node;
  return leads() || !peers_[from].known || stream != peers_[from].stream ||
         entry.number <= peers_.held(from, stream);
}

void Lamport::accept(Entry entry) {
  if (is_late(entry)) ++sorted_in_;
  records_.emplace_back(entry);
  log_.accept(std::move(entry));
}

void Lamport::unpark(NodeId stream) {
  auto next = parked_.lower_bound({stream, Number{}});
  while (next != parked_.end() && next->first.first == stream &&
         next->first.second <= log_.last(stream).next()) {
    const bool fits =
        next->first.second == log_.last(stream).next() && next->second.stamp > last_stamp(stream);
    if (fits) accept(std::move(next->second));
    next = parked_.erase(next);
  }
}

Stamp Lamport::last_stamp(NodeId stream) const {
  const Number last = log_.last(stream);
  return last == log_.dropped(stream) ? Stamp{} : log_.at(stream, last).stamp;
}

// Says what this node holds, to those that send to it or wait for its clock, and asks for what it
// lacks.
void Lamport::tick(Turn turn) {
  const NodeId asked = whom_to_ask();
  if (asked != nobody) turn.out.emplace_back(Notify<Notice>{AskedForGap{asked}});
  const bool all = leads() || std::holds_alternative<Multicast>(mode_);
  for (const NodeId peer : others_) {
    if (leads() && rank_of(peer) == nobody) send(peer, Election{{}, bully::Heartbeat{}});
    if (all || peer == leader() || peer == asked || peers_[peer].owed)
      say_holding(peer, peer == asked);
  }
  last_at_tick_ = log_.accepted();
  asked_ = false;
  retry_waiting(turn);
  turn.out.emplace_back(SetTimer<Timer>{Timer::sync, ++epoch_, turn.now + config_.sync});
}

// Somebody that said it holds more. A leader asks at once, since nobody sends to it unasked; others
// where nothing has come since the last tick: of each stream by itself, since what was lost of one
// may be its last, while the others go on for ever.
NodeId Lamport::whom_to_ask() {
  if (!holds_copies()) return nobody;
  const Counts here = log_.accepted();
  const Counts& before = leads() ? here : last_at_tick_;
  if (std::holds_alternative<Replicated>(mode_) && !leads()) {
    const auto stands = [&](const auto& parked) {
      const NodeId stream = parked.first.first;
      return count_of(here, stream) == count_of(before, stream);
    };
    const bool behind = leader() != nobody && (peers_.ahead(leader(), here, before) ||
                                               std::any_of(parked_.begin(), parked_.end(), stands));
    return behind ? leader() : nobody;
  }
  // In turn, from the one after the last.
  const auto first = static_cast<std::size_t>(
      std::upper_bound(others_.begin(), others_.end(), asked_last_) - others_.begin());
  for (std::size_t i = 0; i < others_.size(); ++i) {
    const NodeId peer = others_[(first + i) % others_.size()];
    if (peers_.ahead(peer, here, before)) return asked_last_ = peer;
  }
  return nobody;
}

void Lamport::say_holding(NodeId to, bool asks) {
  if (!is_bound()) return;  // everybody is told when it is
  peers_[to].owed = false;
  if (roster_.names_folders())
    return send(to, MemberHolding{{}, roster_.number, folder_, stream_, log_.durable(), {}, asks});
  Holding holding;
  for (NodeId node(1); node <= roster_.voters.back().node; ++node)
    holding.numbers.push_back(log_.durable(node));
  holding.asks = asks;
  send(to, std::move(holding));
}

// A leader sends on whatever it holds; in multicast everybody sends what it stamped itself.
void Lamport::pump() {
  const bool multicast = std::holds_alternative<Multicast>(mode_);
  if (multicast ? stream_ == nobody : !leads()) return;
  for (const NodeId peer : others_) copy_to(peer, multicast ? stream_ : nobody);
}

void Lamport::copy_to(NodeId peer, NodeId only) {
  const bool named = roster_.names_folders();
  if (named && std::holds_alternative<Multicast>(mode_)) {
    const bool takes_them =
        peers_[peer].brought && is_among(roster_.voters, {peer, peers_[peer].folder});
    if (!votes() || !takes_them) return;
  }
  for (Counts dropped = peers_.pass_over_dropped(peer, log_);; dropped.clear()) {
    std::vector<Entry> entries = peers_.next(peer, log_, only, limits());
    if (entries.empty() && dropped.empty()) return;
    if (named)
      send(peer, MemberCopies{{}, roster_.number, dropped, std::move(entries)});
    else
      send(peer, Copies{{}, std::move(entries)});
  }
}

}  // namespace lockstep::lamport
