#include "core/groups/clock_reader.hpp"

#include <algorithm>
#include <utility>

namespace lockstep::groups {

bool ClockReader::Read::is_confirmed() const {
  if (!reading) return false;
  const auto confirms = [this](const raft::Member& voter) {
    return std::any_of(terms.begin(), terms.end(), [&](const VoterTerm& one) {
      return one.voter == voter && one.term <= reading->leader.term;
    });
  };
  const auto has_majority = [&](const Seats& voters) {
    return 2 * std::count_if(voters.begin(), voters.end(), confirms) > std::ssize(voters);
  };
  return has_majority(reading->voters) &&
         (reading->outgoing.empty() || has_majority(reading->outgoing));
}

bool ClockReader::saves_round_trip(const Replica* map) {
  if (map == nullptr) return true;
  if (map->leads()) return false;
  const raft::Configuration& members = map->raft().configuration();
  return members.is_joint() || members.voters.size() > 3 ||
         !members.counts({map->raft().self(), map->raft().folder()});
}

Ticket ClockReader::begin(const Context& context, const Tick& tick) {
  const Ticket ticket =
      context.router.call(context.now, ReadClock{tick.floor, tick.count}, context.routed);
  Read& read = reads_[ticket] = {tick, {self_}};
  if (context.map != nullptr) {
    const raft::Raft& raft = context.map->raft();
    read.terms.push_back({{self_, raft.folder()}, raft.term()});
    ask_voters(context, ticket, raft.configuration().voters, raft.leader());
    ask_voters(context, ticket, raft.configuration().outgoing, raft.leader());
  } else {
    ask_voters(context, ticket, latest_.voters, latest_.leader.voter.node);
    ask_voters(context, ticket, latest_.outgoing, latest_.leader.voter.node);
  }
  if (needed_fallback_) fall_back(context, ticket, {});
  return ticket;
}

void ClockReader::ask_voters(const Context& context, Ticket ticket, const Seats& voters,
                             NodeId leader) {
  std::vector<NodeId>& asked = reads_.at(ticket).asked;
  for (const raft::Member& voter : voters) {
    if (voter.node == leader || is_among(asked, voter.node)) continue;
    asked.push_back(voter.node);
    context.routed.asks.emplace_back(voter.node, Ask{ticket, map_group, AskTerm{}});
  }
}

void ClockReader::fall_back(const Context& context, Ticket ticket, Duration after) {
  Read& read = reads_.at(ticket);
  if (read.fallback) return;
  read.fallback = context.router.call(context.now, read.tick, context.routed, after);
  fallbacks_.emplace(*read.fallback, ticket);
}

std::optional<ClockReader::Result> ClockReader::end_call(const Context& context, Ticket ticket,
                                                         std::optional<Outcome> outcome) {
  if (const auto fallback = fallbacks_.extract(ticket)) {
    needed_fallback_ = true;
    return finish(context.router, fallback.mapped(), std::move(outcome));
  }
  auto* const reading = outcome ? std::get_if<ClockReading>(&*outcome) : nullptr;
  if (reading == nullptr) return finish(context.router, ticket, std::nullopt);
  latest_ = *reading;
  Read& read = reads_.at(ticket);
  read.terms.push_back(reading->leader);
  read.reading = std::move(*reading);
  if (auto result = finish_if_confirmed(context.router, ticket)) return result;
  // The leader or the voters may be others than this node knew of.
  ask_voters(context, ticket, latest_.voters, latest_.leader.voter.node);
  ask_voters(context, ticket, latest_.outgoing, latest_.leader.voter.node);
  fall_back(context, ticket, grace_);
  return std::nullopt;
}

std::optional<ClockReader::Result> ClockReader::hear(const Context& context, Ticket ticket,
                                                     VoterTerm answer) {
  const auto read = reads_.find(ticket);
  if (read == reads_.end()) return std::nullopt;
  read->second.terms.push_back(answer);
  return finish_if_confirmed(context.router, ticket);
}

std::optional<ClockReader::Result> ClockReader::finish_if_confirmed(Router& router, Ticket ticket) {
  const Read& read = reads_.at(ticket);
  if (!read.is_confirmed()) return std::nullopt;
  needed_fallback_ = false;
  return finish(router, ticket, Outcome(read.reading.value().revisions));
}

ClockReader::Result ClockReader::finish(Router& router, Ticket ticket,
                                        std::optional<Outcome> outcome) {
  if (const std::optional<Ticket> fallback = reads_.at(ticket).fallback) {
    router.cancel(*fallback);
    fallbacks_.erase(*fallback);
  }
  router.cancel(ticket);
  reads_.erase(ticket);
  return {ticket, std::move(outcome)};
}

}  // namespace lockstep::groups
