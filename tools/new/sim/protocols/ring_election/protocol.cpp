// The protocol's invariants and fuzzer settings.
#include <algorithm>

#include "core/ring_election/ring_election.hpp"
#include "sim/hosted/author/lockstep.hpp"

namespace lockstep::ring_election {
namespace {

using Nodes = Cluster<RingElection>;

// Nodes that can all reach one another must follow the one with the highest ID.
std::string greatest_leads(const Nodes& cluster) {
  for (const auto& group : cluster.groups) {
    const NodeId greatest = *std::max_element(group.begin(), group.end());
    for (const NodeId id : group) {
      const NodeId leader = cluster.running.at(id)->leader();
      if (leader != greatest) return concat(id, " follows ", leader, " instead of ", greatest);
    }
  }
  return "";
}

Protocol<RingElection> define_protocol() {
  Protocol<RingElection> protocol("ring_election");
  // List each optional member that you add, so that the compiler checks its name and type.
  protocol.optional_members<author::Has::config, author::Has::role>();
  protocol.roles({"leader", "follower", "candidate"});
  protocol.local_delivery();  // a node's messages to itself bypass the network
  protocol.validate([](const Config& config, std::uint32_t) { return refusal(config); });
  protocol.always("no lower leader", [](const Nodes& cluster) {
    const NodeId leader = cluster.running.at(cluster.node)->leader();
    return leader == nobody || leader >= cluster.node;
  });
  protocol.eventually("greatest leads", greatest_leads);
  protocol.sometimes("leader_changed", [first = nobody](const Nodes& cluster) mutable {
    if (cluster.running.at(cluster.node)->leader() != cluster.node) return false;
    if (first == nobody) first = cluster.node;
    return first != cluster.node;
  });
  protocol.fuzzing().latency = milliseconds(9);  // below half of answer_timeout
  protocol.fuzzing().recovers_within = seconds(3);
  protocol.fuzzing().needs_majority = false;
  return protocol;
}
LOCKSTEP_REGISTER(define_protocol);

}  // namespace
}  // namespace lockstep::ring_election
