// MessagesService, health: whom a post needs, and how much of the log this member has.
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

}  // namespace lockstep::node
