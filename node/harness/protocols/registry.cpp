// The protocols that lockstepd speaks.
#include "node/harness/protocols/advanced_bully/protocol.hpp"
#include "node/harness/protocols/flood/protocol.hpp"
#include "node/harness/protocols/groups/protocol.hpp"
#include "node/harness/protocols/lamport/protocol.hpp"
#include "node/harness/protocols/protocol.hpp"
#include "node/harness/protocols/raft/protocol.hpp"
#include "node/harness/protocols/store/protocol.hpp"

namespace lockstep::processes {
namespace {

template <class P>
std::unique_ptr<Protocol> make(const sim::Scenario& scenario) {
  return std::make_unique<P>(scenario);
}

struct KnownProtocol {
  const char* name;  // as in a scenario
  std::unique_ptr<Protocol> (*make)(const sim::Scenario&);
};

constexpr KnownProtocol known_protocols[] = {
    {"raft", make<RaftProtocol>},       {"advanced_bully", make<AdvancedBullyProtocol>},
    {"lamport", make<LamportProtocol>}, {"flood", make<FloodProtocol>},
    {"store", make<StoreProtocol>},     {"groups", make<GroupsProtocol>},
};

}  // namespace

std::unique_ptr<Protocol> protocol_of(const sim::Scenario& scenario) {
  for (const KnownProtocol& known : known_protocols) {
    if (scenario.protocol == known.name) return known.make(scenario);
  }
  return nullptr;
}

std::vector<std::string> protocol_names() {
  std::vector<std::string> names;
  for (const KnownProtocol& known : known_protocols) names.emplace_back(known.name);
  return names;
}

}  // namespace lockstep::processes
