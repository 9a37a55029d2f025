// Posts: stamped here or passed on to a leader, and answered once they are safe.
#include <algorithm>
#include <functional>

#include "core/lamport/lamport.hpp"

namespace lockstep::lamport {

void Lamport::post(Turn turn, RequestId id, const Post& post) {
  if (post.text.size() > config_.max_text_bytes)
    return answer(id, TooLong{{}, post.origin.sequence, config_.max_text_bytes});
  if (std::holds_alternative<Replicated>(mode_) && !leads()) return wait(turn, id, post);
  stamp({nobody, id, post.origin}, post.text, turn.out);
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

// A message that was stamped before keeps its stamp.
void Lamport::stamp(const Asker& asker, const std::string& text, Out& out) {
  const Log::Place* known = log_.find(asker.origin);
  Place place = known != nullptr ? Place{known->stamp.node, known->number}
                                 : Place{stream_, log_.last(stream_).next()};
  const auto* replicated = std::get_if<Replicated>(&mode_);
  const bool safe =
      known != nullptr &&
      (replicated == nullptr ? known->shown
                             : place.second <= count_of(replicated->committed, place.first));
  if (safe) return acknowledge(asker, known->stamp);
  if (askers_ >= config_.max_waiting || !may_stamp()) {
    if (asker.node == nobody) answer(asker.id, Busy{{}, asker.origin.sequence});
    return;
  }
  if (known == nullptr) {
    const Stamp next{clock_.tick(), stream_};
    out.emplace_back(Notify<Notice>{Stamped{next, asker.origin}});
    accept({next, place.second, asker.origin, text});
  }
  std::vector<Asker>& askers = pending_[place];
  if (std::find(askers.begin(), askers.end(), asker) != askers.end()) return;
  askers.push_back(asker);
  ++askers_;
}

void Lamport::acknowledge(const Asker& asker, Stamp stamp) {
  if (asker.node == nobody) {
    answer(asker.id, Posted{{}, asker.origin.sequence, stamp});
  } else {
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
    held.push_back(counts == nullptr ? Number() : count_of(*counts, stream));
  }
  std::sort(held.begin(), held.end(), std::greater<>());
  return held[of.size() / 2];
}

// Of each stream, what a majority holds durably; of both lists while the voters change.
void Lamport::commit() {
  auto& committed = std::get<Replicated>(mode_).committed;
  for (const auto& [stream, here] : log_.durable()) {
    Number& before = committed[stream];
    if (before == here) continue;
    Number by_majority = std::min(held_by_majority(roster_.voters, stream), here);
    if (roster_.is_joint())
      by_majority = std::min(by_majority, held_by_majority(roster_.outgoing, stream));
    if (by_majority <= before) continue;
    before = by_majority;
    answer_upto(stream, before);
  }
}

void Lamport::answer_upto(NodeId stream, Number number) {
  auto next = pending_.lower_bound({stream, Number{}});
  while (next != pending_.end() && next->first <= Place{stream, number}) {
    askers_ -= next->second.size();
    for (const Asker& asker : next->second) {
      const Log::Place* const place = log_.find(asker.origin);  // none: a smaller stamp was dropped
      acknowledge(asker,
                  place != nullptr ? place->stamp : log_.at(stream, next->first.second).stamp);
    }
    next = pending_.erase(next);
  }
}

void Lamport::retry_waiting(Turn turn) {
  auto* replicated = std::get_if<Replicated>(&mode_);
  if (replicated == nullptr) return;
  for (const auto& [origin, id] : replicated->waiting.expire(turn.now, config_))
    answer(id, Overdue{{}, origin.sequence});
  if (leader() != nobody) replicated->waiting.resend_overdue(turn.now, config_);
}

void Lamport::read(RequestId id, const Read& read) {
  Messages found;
  std::size_t bytes = 0;
  auto next = log_.order().upper_bound(read.after);
  for (; next != log_.order().end(); ++next) {
    const Entry& entry = log_.at(next->first.node, next->second);
    bytes += entry.text.size();
    const bool full = found.entries.size() >= std::min(read.most, config_.max_entries) ||
                      (bytes > config_.max_bytes && !found.entries.empty());
    if (full) break;
    found.entries.push_back(entry);
  }
  found.more = next != log_.order().end();
  answer(id, std::move(found));
}

}  // namespace lockstep::lamport
