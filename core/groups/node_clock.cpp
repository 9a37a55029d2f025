// Node: both ends of the revision clock (revision_clock.hpp).
#include <utility>

#include "core/groups/node.hpp"

namespace lockstep::groups {
namespace {

// The highest revision that a client can learn of through the answer.
kv::Revision revision_shown(const Outcome& outcome, kv::Revision of_group) {
  const auto* const reply = std::get_if<kv::Reply>(&outcome);
  if (const auto* completed = std::get_if<kv::Completed>(reply)) {
    const auto* const committed = std::get_if<kv::Committed>(&completed->result);
    return committed != nullptr ? committed->revision : of_group;
  }
  const auto* const scanned = std::get_if<Scanned>(&outcome);
  if (scanned == nullptr) return {};
  const auto* const followed = std::get_if<kv::Followed>(&scanned->result);
  if (followed == nullptr) return scanned->revision;
  return followed->changes.empty() ? kv::Revision{} : followed->changes.back().revision;
}

}  // namespace

bool Node::is_taken_by_clock(Turn& turn, NodeId from, const Ask& ask, const Replica& replica) {
  if (const auto* tick = std::get_if<Tick>(&ask.word)) {
    if (!RevisionClock::is_confirmed(replica, *tick)) return false;
    send_answer(turn, from, {ask.ticket, ask.group, Ticked{tick->floor, tick->count}}, replica);
    return true;
  }
  const auto* const request = std::get_if<kv::ClientRequest>(&ask.word);
  const bool writes = request != nullptr ? !kv::is_read(request->operation)
                                         : std::holds_alternative<EndLease>(ask.word);
  if (!writes || !uses_clock(ask.group) || !replica.leads()) return false;
  clock_queue_.require(replica.state().shards().tables().revision);
  clock_queue_.add_write(from, ask);
  return true;
}

void Node::send_answer(Turn& turn, NodeId to, Told told, const Replica& replica) {
  // The replica has only confirmed its leadership, and repeats what the tick asked for.
  if (const auto* asked = std::get_if<Ticked>(&told.answer)) {
    if (replica.knows_all_committed())
      told.answer = clock_.advance(replica, *asked);
    else
      told.answer = replica.leads() ? Outcome(Later{}) : NotLeader{replica.raft().leader()};
    reserve_revisions(turn, replica);
  } else if (uses_clock(told.group)) {
    const kv::Revision shown =
        revision_shown(told.answer, replica.state().shards().tables().revision);
    if (!clock_queue_.has_reached(shown))
      return clock_queue_.add_answer(shown, {to, std::move(told)});
  }
  send(turn, to, std::move(told));
}

void Node::end_tick(Turn& turn, Ticket ticket, const std::optional<Outcome>& outcome) {
  ClockQueue::Released released = clock_queue_.end_tick(ticket, outcome);
  for (auto& [to, told] : released.answers) send(turn, to, std::move(told));
  for (const ClockQueue::Write& one : released.writes) receive(turn, one.from, one.ask, one.floor);
}

void Node::reserve_revisions(Turn& turn, const Replica& map) {
  if (!map.knows_all_committed() || router_.is_open(reserving_)) return;
  if (const auto entry = clock_.reservation(map))
    reserving_ = router_.call(turn.now, *entry, turn.routed);
}

// Groups can be ahead of the clock, for example after an upgrade. Followers take part too, so that
// a new leader can answer reads while the map group is unavailable.
void Node::tend_clock(Turn& turn) {
  if (level() < one_store_level) return;
  for (const auto& [group, hosted] : hosted_) {
    if (group == map_group)
      reserve_revisions(turn, hosted.replica);
    else
      clock_queue_.require(hosted.replica.state().shards().tables().revision);
  }
}

}  // namespace lockstep::groups
