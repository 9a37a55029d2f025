// Each node drops the messages beyond its limit, in the order of their stamps. A node that lacks
// what its source has dropped skips those messages, and drops all earlier ones too.
#include <algorithm>

#include "core/lamport/lamport.hpp"

namespace lockstep::lamport {

bool Lamport::is_needed(const Entry& entry) const {
  if (log_.durable(entry.stamp.node) < entry.number) return true;
  if (const auto* multicast = std::get_if<Multicast>(&mode_))
    return multicast->unshown.contains(entry.stamp) || entry.stamp > multicast->droppable;
  return is_mixed_ ? pending_.contains(entry.origin) : entry.stamp > log_.last_shown();
}

// A member stamps a repeated post only before it holds the first entry. Every further entry of a
// delivered message is therefore among what the voters have reported.
void Lamport::await_repeats(Multicast& multicast) {
  if (!multicast.flushed) return;
  auto& [delivered, reported] = multicast.awaited;
  if (!includes(log_.durable(), reported)) return;
  multicast.droppable = std::max(multicast.droppable, delivered);
  delivered = multicast.delivered;
  for (const Seat& voter : roster_.voters) {
    if (voter.node == self_ || held_by(voter) == nullptr) continue;
    const NodeId stream = peers_[voter.node].stream;
    reported[stream] = peers_.held(voter.node, stream);
  }
  if (includes(log_.durable(), reported)) multicast.droppable = delivered;
}

// Without the first entry of a message, a further one would pass for a new message.
void Lamport::exclude_repeats(Multicast& multicast, const Entry& entry) {
  const auto repeats = multicast.repeats.extract(entry.origin);
  if (!repeats) return;
  for (const auto& [stream, number] : repeats.mapped())
    agreement_.committed.exclude({stream, number, number});
}

void Lamport::drop_oldest(Instant now) {
  auto* multicast = std::get_if<Multicast>(&mode_);
  if (multicast != nullptr) await_repeats(*multicast);
  recent_drops_.age(now, config_.patience, log_.last_shown());
  const Counts* const expired = retention_.expired(now);
  // A sixteenth more, or each message would cost a Summary.
  const std::uint64_t limit = config_.keep_bytes;
  const std::uint64_t room = limit > 0 && log_.bytes() > limit ? limit - limit / 16 : UINT64_MAX;
  const auto is_due = [&](const Entry& entry) {
    if (log_.bytes() > room || (!is_order_provisional() && entry.stamp <= log_.horizon()))
      return true;
    if (expired == nullptr || log_.order().empty()) return expired != nullptr;
    // The first message decides, so that an orphan which arrived late delays nothing.
    const auto& [stamp, number] = *log_.order().begin();
    return number <= count_of(*expired, stamp.node);
  };
  std::uint32_t dropped = 0;
  for (; dropped < most_in_a_step; ++dropped) {
    const Entry* const entry = log_.oldest();
    if (entry == nullptr || !is_due(*entry) || is_needed(*entry)) break;
    if (!is_order_provisional() && log_.order().contains(entry->stamp)) {
      recent_drops_.add(*entry);
      if (multicast != nullptr) exclude_repeats(*multicast, *entry);
    }
    log_.drop(entry->stamp.node, entry->number);
  }
  if (multicast != nullptr && dropped > 0) {
    std::erase_if(agreement_.committed.excluded, [&](const EntryRange& range) {
      return range.last <= log_.dropped(range.stream);
    });
  }
  if (retention_.date(now, log_.durable()) || dropped > 0) due_ = std::max(due_, Due::summary);
}

Note Lamport::note_of_dropped() const {
  Note note;
  note.horizon = log_.horizon();
  if (std::holds_alternative<Multicast>(mode_)) note.committed = agreement_.committed;
  return note;
}

void Lamport::hear_dropped(const Counts& dropped, const Note& note) {
  if (includes(log_.accepted(), dropped)) return;
  // A post may be among the messages that this leader will never see. A second stamp would show it
  // to readers again.
  if (claim_ && log_.last_shown() < note.horizon) {
    if (is_term_open()) claim_.reset();
    std::erase_if(pending_, [&](const auto& pending) {
      if (pending.second.may_be_known) give_up(pending.second);
      return pending.second.may_be_known;
    });
  }
  log_.raise_horizon(note.horizon);
  if (note.committed) {
    for (const EntryRange& range : note.committed->excluded) agreement_.committed.exclude(range);
  }
  for (const auto& [stream, upto] : dropped) to_pass_[stream] = std::max(to_pass_[stream], upto);
  pass_over();
}

// A stream has no gap, so what is here of it goes as well, in several steps if that is much. Not
// while any of it is being written.
void Lamport::pass_over() {
  for (const auto& [stream, upto] : std::exchange(to_pass_, {})) {
    if ((stream == stream_ && !copies_back()) || upto <= log_.last(stream)) continue;
    const Number slice(log_.dropped(stream).value() + most_in_a_step);
    const Number next = slice < log_.last(stream) ? slice : upto;
    const bool is_busy = log_.durable(stream) < log_.last(stream);
    if (is_busy || next < upto) to_pass_[stream] = upto;
    if (is_busy) continue;
    if (auto* multicast = std::get_if<Multicast>(&mode_)) {
      for (Number gone = log_.dropped(stream); gone < std::min(next, log_.last(stream));)
        multicast->unshown.erase(log_.at(stream, ++gone).stamp);
    }
    log_.drop(stream, next);
    due_ = Due::binding;
    unpark(stream);
  }
}

}  // namespace lockstep::lamport
