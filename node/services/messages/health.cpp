// MessagesService, health: whom a post needs, and how much of the log this member has.
#include <algorithm>

#include "node/services/messages/service.hpp"

namespace lockstep::node {

ServiceHealth MessagesService::health() const {
  const lamport::Lamport& machine = host_.machine();
  const Roster& roster = machine.roster();
  const bool is_replicated = mode_ == lamport::Mode::replicated;
  ServiceHealth health{.service = kind,
                       .mode = std::string(name_of(mode_)),
                       .roster = roster.number,
                       .has_joined = machine.may_stamp(),
                       .needs_leader = is_replicated,
                       .leader = machine.leader()};
  for (const Seats* voters : {&roster.voters, &roster.outgoing}) {
    // In multicast mode, a post does not wait for the voters that leave.
    if (voters->empty() || (!is_replicated && voters == &roster.outgoing)) continue;
    WriteQuorum& needed = health.quorums.emplace_back();
    for (const Seat& seat : *voters) needed.weights[seat] = 1;
    needed.threshold = is_replicated ? voters->size() / 2 + 1 : voters->size();
  }
  for (const auto& [stream, count] : machine.log().durable()) health.position += count.value();
  return health;
}

// The term counts too, because an older view would take acknowledged entries for orphans.
ServiceFacts MessagesService::facts() const {
  const lamport::Lamport& machine = host_.machine();
  DurableCounts counts;
  for (const auto& [stream, count] : machine.log().durable())
    counts[stream.value()] = count.value();
  if (mode_ == lamport::Mode::replicated) {
    const lamport::Agreement& agreement = machine.agreement();
    counts[nobody.value()] = std::max(agreement.accepted.term, agreement.committed.term).value();
  }
  return {std::nullopt, std::move(counts)};
}

}  // namespace lockstep::node
