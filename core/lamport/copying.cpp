// Copies that arrive, and the reports of what a node holds. See also sending.cpp and asking.cpp.
#include <algorithm>

#include "core/lamport/lamport.hpp"

namespace lockstep::lamport {
namespace {

// Earlier versions answer a request with their whole backlog. A pause of a second for every 8 MB
// of duplicates keeps such a sender from doing nothing else.
void postpone_request(Peers::Peer& peer, Instant now, std::size_t duplicate_bytes) {
  constexpr std::int64_t nanoseconds_a_byte = 125;
  peer.next_request = std::max(peer.next_request.value_or(now), now) +
                      Duration(static_cast<std::int64_t>(duplicate_bytes) * nanoseconds_a_byte);
}

}  // namespace

void Lamport::hear(Turn turn, NodeId from, const Holding& holding) {
  if (roster_.names_folders()) return;  // whose folder holds that is not said
  has_heard_ = true;
  peers_.heard(from, holding, false);
  const std::size_t own = self_.value() - 1;
  hear_status(turn, from, holding.time, holding.stamped,
              own < holding.numbers.size() ? holding.numbers[own] : Number());
  heard(turn, from, {holding.time, holding.stamped}, holding.asks);
}

// Who has gone on to a later roster has handed over what it held: what it takes after that must not
// count towards a majority of this one.
void Lamport::hear(Turn turn, NodeId from, const MemberHolding& holding) {
  if (holding.roster > roster_.number)
    return hear_status(turn, from, holding.time, holding.stamped, std::nullopt);
  has_heard_ = true;
  peers_.heard(from, holding, false);
  peers_[from].heard = turn.now;
  hear_status(turn, from, holding.time, holding.stamped, count_of(holding.held, stream_));
  heard(turn, from, holding.stream == nobody ? Promise() : Promise{holding.time, holding.stamped},
        holding.asks);
}

void Lamport::heard(Turn turn, NodeId from, Promise promise, bool asks) {
  Peers::Peer& peer = peers_[from];
  if (asks && promise.time == peer.reported) peer.own_wanted = log_.durable(peer.stream);
  if (peers_.held(from, stream_) > log_.durable(stream_)) review_own_stream(turn);
  if (std::holds_alternative<Multicast>(mode_)) {
    pass(peer.stream, promise.time, promise.count);
  } else if (leads()) {
    commit();
  }
  note_report(turn.now, from, asks);
}

void Lamport::take(Turn turn, NodeId from, const MemberCopies& copies) {
  if (!roster_.names_folders() || !holds_copies()) return;
  if (std::holds_alternative<Multicast>(mode_) && copies.roster != roster_.number) return;
  if (!copies.dropped.empty()) {
    peers_[from].owed = true;
    hear_dropped(copies.dropped, note_in(copies.entries).value_or(Note()));
    if (is_note(copies.entries)) return;
  }
  take(turn, from, copies.time, copies.entries);
}

void Lamport::take(Turn turn, NodeId from, LamportTime told, const std::vector<Entry>& entries) {
  if (const auto note = note_in(entries)) return hear_note(from, *note);
  peers_[from].owed = true;
  if (entries.empty()) return answer_probe(from);
  if (from == source_) source_heard_ = turn.now;
  for (const Entry& entry : entries) {
    if (!fits(told, entry)) continue;
    const NodeId stream = entry.stamp.node;
    const Place place{stream, entry.number};
    if (entry.number <= log_.last(stream) || parked_.contains(place)) {
      postpone_request(peers_[from], turn.now, entry.text.size());
      continue;
    }
    highest_arrived_ = std::max(highest_arrived_, entry.stamp);
    if (entry.stamp < std::max(highest_arrived_, log_.highest())) ++out_of_order_;
    if (is_late(entry) && !is_caught_up_on(from, entry)) {
      ++violations_;
      turn.out.emplace_back(Notify<Notice>{CausalityViolation{entry.stamp, log_.highest()}});
    }
    if (entry.number == log_.last(stream).next()) {
      if (entry.stamp > last_stamp(stream)) accept(entry);
      unpark(stream);
      peers_[from].owed_upto = RecordSeq(last_record_.value() + records_.size());
      continue;
    }
    if (parked_.size() < config_.max_in_flight) parked_.emplace(place, entry);
    // A request would keep a former source sending.
    if (source_ == nobody || from == source_ || is_sent_by_owner(turn.now, stream)) ask(turn, from);
  }
}

// What no node that keeps to the protocol says is left out.
bool Lamport::fits(LamportTime told, const Entry& entry) const {
  const NodeId stream = entry.stamp.node;
  const bool is_known = roster_.names_folders() || is_peer(stream);
  return stream != nobody && (stream == stream_ ? copies_back() : is_known) &&
         entry.stamp.time <= told && entry.number > Number{} &&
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
  review_versions(turn);
  review_own_stream(turn);
  if (own_stream_ == OwnStream::unverified && leads()) probe(turn.now);
  review_standing(turn);
  ask_for_gaps(turn);
  spread_committed(turn.now);
  const bool all = leads() || std::holds_alternative<Multicast>(mode_);
  for (const NodeId peer : others_) {
    if (leads() && rank_of(peer) == nobody) send(peer, Election{{}, bully::Heartbeat{}});
    if (all || peer == leader() || peers_[peer].owed) say_holding(peer, false);
  }
  durable_at_tick_ = log_.durable();
  retry_waiting(turn);
  turn.out.emplace_back(SetTimer<Timer>{Timer::sync, ++epoch_, turn.now + config_.sync});
}

void Lamport::say_holding(NodeId to, bool asks) {
  if (!is_bound()) return;  // everybody is told when it is
  peers_[to].owed = last_durable_ < peers_[to].owed_upto;
  const Number status = supports_terms() ? status_for(to) : Number();
  if (roster_.names_folders()) {
    send(to, MemberHolding{{}, roster_.number, folder_, stream_, log_.durable(), status, asks});
  } else {
    Holding holding{{}, {}, status, asks};
    for (NodeId node(1); node <= roster_.voters.back().node; ++node)
      holding.numbers.push_back(log_.durable(node));
    send(to, std::move(holding));
  }
  negotiate(to);
}

}  // namespace lockstep::lamport
