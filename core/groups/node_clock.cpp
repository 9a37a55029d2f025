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

VoterTerm voter_term_of(const Replica& map) {
  return {{map.raft().self(), map.raft().folder()}, map.raft().term()};
}

}  // namespace

bool Node::is_taken_by_clock(Turn& turn, NodeId from, const Ask& ask, const Replica& replica) {
  if (const auto* tick = std::get_if<Tick>(&ask.word)) {
    if (!RevisionClock::is_confirmed(replica, *tick)) return false;
    send_answer(turn, from, {ask.ticket, ask.group, Ticked{tick->floor, tick->count}}, replica);
    return true;
  }
  if (std::holds_alternative<AskTerm>(ask.word)) {
    send(turn, from, Told{ask.ticket, ask.group, voter_term_of(replica)});
    return true;
  }
  if (const auto* read = std::get_if<ReadClock>(&ask.word)) {
    Outcome outcome = advance_clock(turn, replica, {read->floor, read->count});
    const raft::Configuration& members = replica.raft().configuration();
    if (const auto* revisions = std::get_if<Ticked>(&outcome))
      outcome = ClockReading{*revisions, voter_term_of(replica), members.voters, members.outgoing};
    send(turn, from, Told{ask.ticket, ask.group, std::move(outcome)});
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
    told.answer = advance_clock(turn, replica, *asked);
  } else if (uses_clock(told.group)) {
    const kv::Revision shown =
        revision_shown(told.answer, replica.state().shards().tables().revision);
    if (!clock_queue_.has_reached(shown))
      return clock_queue_.add_answer(shown, {to, std::move(told)});
  }
  send(turn, to, std::move(told));
}

Outcome Node::advance_clock(Turn& turn, const Replica& map, Ticked asked) {
  if (!map.knows_all_committed())
    return map.leads() ? Outcome(Later{}) : NotLeader{map.raft().leader()};
  Outcome outcome = clock_.advance(map, asked);
  reserve_revisions(turn, map);
  return outcome;
}

ClockReader::Context Node::clock_context(Turn& turn) {
  return {turn.now, replica(map_group), router_, turn.routed};
}

void Node::send_tick(Turn& turn) {
  const Replica* const map = replica(map_group);
  if (level() < raft::redundancy_level || !ClockReader::saves_round_trip(map))
    return clock_queue_.send_tick(turn.now, map, router_, turn.routed);
  const Ticket ticket = clock_reader_.begin(clock_context(turn), clock_queue_.next_tick(map));
  clock_queue_.add_tick(turn.now, ticket);
}

// A later reading may have served the same writes already.
void Node::end_tick(Turn& turn, const std::optional<ClockReader::Result>& result) {
  if (result && clock_queue_.awaits(result->ticket))
    end_tick(turn, result->ticket, result->outcome);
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
