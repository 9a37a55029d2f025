// ElectionService, health: the election's quorums, and the state of the audit trail.
#include <fmt/format.h>

#include "node/services/election/service.hpp"

namespace lockstep::node {
namespace {

// A candidate that the measured weights do not elect falls back to the configured table.
WriteQuorum quorum_of_election(const Election& election, const Seats& voters) {
  const advanced_bully::Lists lists(election.machine_config(), {{}, voters, {}, {}});
  const quorum::Table table = advanced_bully::without(lists.table(), election.machine().struck());
  WriteQuorum needed{{}, table.threshold()};
  for (const Seat& seat : voters) {
    if (const auto* voter = table.find(seat.node)) needed.weights[seat] = voter->weight.value();
  }
  return needed;
}

}  // namespace

ServiceHealth ElectionService::health() const {
  const advanced_bully::AdvancedBully& machine = election_.machine();
  const Roster& roster = machine.roster();
  ServiceHealth health{.service = kind,
                       .mode = std::string(name_of(election_.machine_config().mode)),
                       .roster = roster.number,
                       .needs_leader = true,
                       .leader = machine.leader()};
  if (health.leader == machine.self() && !machine.may_act(election_.now())) health.leader = nobody;
  for (const Seats* voters : {&roster.voters, &roster.outgoing}) {
    if (!voters->empty()) health.quorums.push_back(quorum_of_election(election_, *voters));
  }
  const AuditWriter::Status audit = election_.audit_status();
  if (!audit.problem.empty()) {
    health.problems.push_back(
        fmt::format("the audit trail is not being written ({}); repair {} or move it away, and "
                    "restart the member if this persists",
                    audit.problem, audit_file_));
  } else if (audit.behind) {
    health.problems.push_back(fmt::format(
        "the audit trail in {} lacks events; restart the member if this persists", audit_file_));
  }
  return health;
}

// The store holds the guarded values, and each member has its own audit trail.
ServiceFacts ElectionService::facts() const {
  const Seats& voters = election_.machine().roster().voters;
  if (voters.empty()) return {std::nullopt, std::nullopt};
  return {election_.settings_for(voters), std::nullopt};
}

}  // namespace lockstep::node
