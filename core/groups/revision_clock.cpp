#include "core/groups/revision_clock.hpp"

#include <algorithm>
#include <iterator>

namespace lockstep::groups {
namespace {

constexpr std::uint64_t reserved_at_once = 1'000'000;
// A transaction across groups uses several revisions in its coordinating group.
constexpr std::uint64_t revisions_per_write = 4;
constexpr std::size_t most_ticks_outstanding = 8;

kv::Revision plus(kv::Revision revision, std::uint64_t count) {
  return kv::Revision(revision.value() + count);
}

kv::Revision reserved_in(const Replica& map) { return map.state().shards().tables().revision; }

}  // namespace

bool RevisionClock::is_confirmed(const Replica& map, const Tick& tick) {
  const raft::Raft& raft = map.raft();
  const raft::Configuration& members = raft.configuration();
  const bool are_majority = !members.is_joint() && members.voters.size() <= 3 &&
                            tick.voter.node != raft.self() && members.counts(tick.voter) &&
                            members.counts({raft.self(), raft.folder()});
  return are_majority && tick.term == raft.term();
}

void RevisionClock::enter_term(const Replica& map) {
  if (term_ == map.raft().term()) return;
  term_ = map.raft().term();
  value_ = reserved_in(map);
}

Outcome RevisionClock::advance(const Replica& map, Ticked asked) {
  enter_term(map);
  asked.base = std::max(value_, asked.base);
  value_ = plus(asked.base, asked.count);
  if (value_ > reserved_in(map)) return Later{Delay::busy};
  return asked;
}

std::optional<ReserveRevisions> RevisionClock::reservation(const Replica& map) {
  enter_term(map);
  if (plus(value_, reserved_at_once / 2) <= reserved_in(map)) return std::nullopt;
  return ReserveRevisions{plus(value_, reserved_at_once)};
}

void ClockQueue::require(kv::Revision revision) { required_ = std::max(required_, revision); }

void ClockQueue::add_write(NodeId from, const Ask& ask) {
  if (!writers_.emplace(from, ask.ticket).second) return;
  writes_.push_back({from, ask});
  ++arrived_;
}

void ClockQueue::add_answer(kv::Revision revision, Answer answer) {
  require(revision);
  answers_.emplace(revision, std::move(answer));
}

bool ClockQueue::is_tick_due(Instant now) const {
  if (ticks_.empty()) return !writes_.empty() || required_ > reached_;
  const SentTick& latest = ticks_.rbegin()->second;
  return now >= latest.at + overlap_ && ticks_.size() < most_ticks_outstanding &&
         (arrived_ > latest.arrived || required_ > std::max(reached_, latest.floor));
}

void ClockQueue::send_tick(Instant now, const Replica* map, Router& router, Router::Out& out) {
  add_tick(now, router.call(now, next_tick(map), out));
}

Tick ClockQueue::next_tick(const Replica* map) const {
  Tick tick{required_, writes_.size() * revisions_per_write};
  if (map != nullptr) {
    tick.voter = {map->raft().self(), map->raft().folder()};
    tick.term = map->raft().term();
  }
  return tick;
}

void ClockQueue::add_tick(Instant now, Ticket ticket) {
  ticks_.emplace(ticket, SentTick{now, arrived_, required_});
}

ClockQueue::Released ClockQueue::end_tick(Ticket ticket, const std::optional<Outcome>& outcome) {
  const SentTick tick = ticks_.at(ticket);
  ticks_.erase(ticks_.begin(), ticks_.upper_bound(ticket));
  Released released;
  // A write that arrived after the tick was sent needs a later reading.
  for (; writes_.size() > arrived_ - tick.arrived; writes_.pop_front()) {
    writers_.erase({writes_.front().from, writes_.front().ask.ticket});
    released.writes.push_back(std::move(writes_.front()));
  }
  const auto* const reading = outcome ? std::get_if<Ticked>(&*outcome) : nullptr;
  if (reading == nullptr) {
    answers_.erase(answers_.begin(), answers_.upper_bound(tick.floor));
    return {};
  }
  for (std::size_t place = 0; place < released.writes.size(); ++place)
    released.writes[place].floor = plus(reading->base, place * revisions_per_write);
  reached_ = std::max(reached_, plus(reading->base, reading->count));
  while (!answers_.empty() && has_reached(answers_.begin()->first))
    released.answers.push_back(std::move(answers_.extract(answers_.begin()).mapped()));
  return released;
}

}  // namespace lockstep::groups
