// The keys and leaders that the machines of a Byzantine protocol get from a scenario.
#pragma once

#include "core/quorum/committee.hpp"

namespace lockstep::sim {
struct Scenario;
}

namespace lockstep::byzantine {

// `self` is a node or a client. The result has the public keys of all nodes and clients.
[[nodiscard]] quorum::Keyring keyring_of(const sim::Scenario& scenario, NodeId self);
[[nodiscard]] quorum::Committee committee_of(const sim::Scenario& scenario, NodeId self);

}  // namespace lockstep::byzantine
