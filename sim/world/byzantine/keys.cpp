#include "sim/world/byzantine/keys.hpp"

#include <algorithm>

#include "core/quorum/ideal_scheme.hpp"
#include "sim/scenario/formats.hpp"
#include "sim/scenario/rounds.hpp"
#include "sim/scenario/scenario.hpp"
#include "sim/world/byzantine/declaration.hpp"
#include "sim/world/byzantine/signing_keys.hpp"
#include "sim/world/processor/signatures.hpp"

namespace lockstep::byzantine {
namespace {

quorum::LeaderSchedule leaders_of(const sim::Scenario& scenario) {
  quorum::LeaderSchedule leaders;
  if (scenario.format != nullptr && scenario.format->byzantine != nullptr)
    leaders.first_round = scenario.format->byzantine->first_round;
  if (scenario.byzantine == nullptr) return leaders;
  const std::vector<Round>& rounds = scenario.byzantine->rounds;
  if (std::all_of(rounds.begin(), rounds.end(), [](const Round& r) { return r.leader == nobody; }))
    return leaders;
  for (const Round& round : rounds) {
    leaders.listed.resize(round.first - leaders.first_round);
    leaders.listed.resize(round.last + 1 - leaders.first_round, round.leader);
  }
  const std::set<NodeId> faulty = scenario.byzantine->faulty();
  for (NodeId node(1); node <= NodeId(scenario.nodes); ++node) {
    if (!faulty.contains(node)) leaders.later.push_back(node);
  }
  return leaders;
}

}  // namespace

quorum::Keyring keyring_of(const sim::Scenario& scenario, NodeId self) {
  if (scenario.keys) return scenario.keys->keyring_of(self);
  quorum::Keyring keyring = sim::simulated_keyring(scenario, self);
  for (std::uint32_t c = 1; c <= scenario.workload.clients; ++c) {
    const NodeId client(client_base + c);
    keyring.keys.insert(client, quorum::ideal_public(quorum::ideal_secret(scenario.seed, client)));
  }
  return keyring;
}

quorum::Committee committee_of(const sim::Scenario& scenario, NodeId self) {
  return {keyring_of(scenario, self), scenario.nodes, leaders_of(scenario)};
}

}  // namespace lockstep::byzantine
