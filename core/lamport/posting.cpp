// Posts: stamped here or passed on to a leader, and answered once they are safe.
#include <algorithm>
#include <functional>

#include "core/lamport/lamport.hpp"

namespace lockstep::lamport {

void Lamport::post(Turn turn, RequestId id, const Post& post) {
  if (post.text.size() > config_.max_text_bytes)
    return answer(id, TooLong{{}, post.origin.sequence, config_.max_text_bytes});
  if (std::holds_alternative<Replicated>(mode_) && !leads()) return wait(turn, id, post);
  take_post(turn, {nobody, id, post.origin}, post.text);
}

void Lamport::wait(Turn turn, RequestId id, const Post& post) {
  auto& waiting = std::get<Replicated>(mode_).waiting;
  if (!waiting.has_room(post.origin, config_)) return answer(id, Busy{{}, post.origin.sequence});
  waiting.add(turn.now, id, post.origin, post.text);
}

void Lamport::forward(Instant now) {
  auto* replicated = std::get_if<Replicated>(&mode_);
  if (replicated == nullptr || replicated->waiting.size() == 0 || !is_peer(leader())) return;
  for (Forward& post : replicated->waiting.next(now, config_)) send(leader(), std::move(post));
}

// The entry of this message that is shown or may still be.
const Log::Place* Lamport::entry_of(const Origin& origin) const {
  const Log::Place* const known = log_.find(origin);
  if (known == nullptr || agreement_.committed.excludes(known->stamp.node, known->number))
    return nullptr;
  return known;
}

std::optional<Stamp> Lamport::safe_stamp(const Origin& origin) const {
  const Log::Place* const known = entry_of(origin);
  if (known == nullptr || !known->shown) return recent_drops_.find(origin);
  const bool is_safe = is_mixed_ ? known->number <= count_of(std::get<Replicated>(mode_).committed,
                                                             known->stamp.node)
                                 : provisional_.empty();
  return is_safe ? std::optional(known->stamp) : std::nullopt;
}

// A message that is in the log keeps its stamp.
void Lamport::take_post(Turn turn, const Asker& asker, const std::string& text) {
  if (const auto stamp = safe_stamp(asker.origin)) return acknowledge(asker, *stamp);
  if (askers_ >= config_.max_waiting || !may_stamp()) {
    if (asker.node == nobody) answer(asker.id, Busy{{}, asker.origin.sequence});
    return;
  }
  Pending& post = pending_for(turn.now, asker.origin, text);
  stamp_if_due(asker.origin, post, turn.out);
  if (std::find(post.askers.begin(), post.askers.end(), asker) != post.askers.end()) return;
  post.askers.push_back(asker);
  ++askers_;
}

Lamport::Pending& Lamport::pending_for(Instant now, const Origin& origin, const std::string& text) {
  const auto [place, is_new] = pending_.try_emplace(origin);
  if (is_new) place->second.text = text;
  place->second.since = now;
  return place->second;
}

// Posts wait while a leader claims its term. A rival stamps them all the same: as orphans they
// reach the leader that has the term, through any member that hears both.
void Lamport::stamp_if_due(const Origin& origin, Pending& post, Out& out) {
  bool is_due = false;
  if (is_term_open()) {
    is_due = post.stamp == Stamp();
  } else if (std::holds_alternative<Multicast>(mode_) || is_mixed_) {
    is_due = entry_of(origin) == nullptr;
  } else {
    // After a proposal, an entry would join the view and be stamped again when the term opens.
    is_due = claim_ && claim_->is_rival && agreement_.accepted.term != claim_->term &&
             log_.find(origin) == nullptr;
  }
  if (!is_due || stream_ == nobody || !may_extend_stream()) return;
  own_stream_ = OwnStream::used;
  post.may_be_known = true;
  post.stamp = {clock_.tick(), stream_};
  out.emplace_back(Notify<Notice>{Stamped{post.stamp, origin}});
  accept({post.stamp, log_.last(stream_).next(), origin, post.text});
}

// The rules for stamping have changed, so every waiting post is considered again.
void Lamport::stamp_pending(Out& out) {
  for (auto next = pending_.begin(); next != pending_.end();) {
    auto& [origin, post] = *next++;
    post.stamp = {};
    if (const auto stamp = safe_stamp(origin)) {
      answer_askers(origin, *stamp);
    } else {
      stamp_if_due(origin, post, out);
    }
  }
}

void Lamport::acknowledge(const Asker& asker, Stamp stamp) {
  if (asker.node == nobody) {
    answer(asker.id, Posted{{}, asker.origin.sequence, stamp});
  } else {
    if (is_peer(asker.node)) announce_commit(asker.node);  // so that its client can read the post
    send(asker.node, Acknowledged{{}, asker.origin, stamp});
  }
}

void Lamport::acknowledged(Instant now, const Acknowledged& message) {
  auto* replicated = std::get_if<Replicated>(&mode_);
  if (replicated == nullptr) return;
  if (const auto id = replicated->waiting.acknowledge(now, config_, message.origin))
    answer(*id, Posted{{}, message.origin.sequence, message.stamp});
}

Number Lamport::held_by_majority(const Seats& of, NodeId stream) const {
  std::vector<Number> held;
  held.reserve(of.size());
  for (const Seat& seat : of) {
    const Counts* const counts = held_by(seat);
    Number number = counts == nullptr ? Number() : count_of(*counts, stream);
    if (!is_mixed_ && seat.node != self_)
      number = std::min(number, peers_[seat.node].confirmed.value_or(Number()));
    held.push_back(number);
  }
  std::sort(held.begin(), held.end(), std::greater<>());
  return held[of.size() / 2];
}

// What this node and a majority hold durably; of both lists while the voters change.
Number Lamport::held_by_quorum(NodeId stream) const {
  const Number held = std::min(held_by_majority(roster_.voters, stream), log_.durable(stream));
  return roster_.is_joint() ? std::min(held, held_by_majority(roster_.outgoing, stream)) : held;
}

// In a mixed cluster, a majority makes the entries of any stream safe.
void Lamport::commit() {
  if (!is_mixed_) return;
  for (const auto& [stream, here] : log_.durable()) {
    Number& committed = std::get<Replicated>(mode_).committed[stream];
    if (committed == here) continue;
    Number next = std::max(committed, log_.dropped(stream));
    committed = std::max(committed, held_by_quorum(stream));
    while (next < committed && !pending_.empty()) {
      const Entry& entry = log_.at(stream, ++next);
      if (agreement_.committed.excludes(stream, next)) continue;
      const Log::Place* const place = log_.find(entry.origin);  // none: a smaller stamp was dropped
      answer_askers(entry.origin, place != nullptr ? place->stamp : entry.stamp);
    }
  }
}

void Lamport::answer_askers(const Origin& origin, Stamp stamp) {
  const auto post = pending_.extract(origin);
  if (!post) return;
  askers_ -= post.mapped().askers.size();
  for (const Asker& asker : post.mapped().askers) acknowledge(asker, stamp);
}

void Lamport::give_up(const Pending& post) {
  askers_ -= post.askers.size();
  for (const Asker& asker : post.askers) {
    if (asker.node == nobody) answer(asker.id, Overdue{{}, asker.origin.sequence});
  }
}

void Lamport::retry_waiting(Turn turn) {
  auto* replicated = std::get_if<Replicated>(&mode_);
  if (replicated == nullptr) return;
  for (const auto& [origin, id] : replicated->waiting.expire(turn.now, config_))
    answer(id, Overdue{{}, origin.sequence});
  if (leader() != nobody) replicated->waiting.resend_overdue(turn.now, config_);
  if (is_term_open()) return;
  std::erase_if(pending_, [&](const auto& pending) {
    const bool is_overdue = turn.now - pending.second.since >= config_.patience;
    if (is_overdue) give_up(pending.second);
    return is_overdue;
  });
}

// Messages before the horizon are about to be dropped, and there may be gaps between them.
std::map<Stamp, Number>::const_iterator Lamport::first_after(Stamp stamp) const {
  return log_.order().upper_bound(is_order_provisional() ? stamp : std::max(stamp, log_.horizon()));
}

Messages Lamport::page(const Read& read) const {
  Messages found;
  found.missed = log_.has_dropped_after(read.after);
  std::size_t bytes = 0;
  auto next = first_after(read.after);
  for (; next != log_.order().end(); ++next) {
    const Entry& entry = log_.at(next->first.node, next->second);
    bytes += entry.text.size();
    const bool full = found.entries.size() >= std::min(read.most, config_.max_entries) ||
                      (bytes > config_.max_bytes && !found.entries.empty());
    if (full) break;
    found.entries.push_back(entry);
  }
  found.more = next != log_.order().end();
  return found;
}

}  // namespace lockstep::lamport
