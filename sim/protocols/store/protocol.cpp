// What the store with transactions and leases needs to be simulated: Raft's servers, other clients.
#include "sim/world/protocol.hpp"

#include "sim/protocols/raft/adaptor.hpp"
#include "sim/protocols/raft/picture.hpp"
#include "sim/protocols/store/attacks.hpp"
#include "sim/protocols/store/format.hpp"
#include "sim/protocols/store/watch.hpp"

namespace lockstep::sim {
namespace {

struct SimulatedStore : RaftProtocol {
  using Client = store::Client;
  using Watch = store::Watch;
  static constexpr auto picture_facts = raft_picture_facts;
  static constexpr bool has_registers = false;  // not only: the watch judges them with the rest
  static constexpr HookSet hooks = {
      Hook::wiped,         Hook::cluster_operator, Hook::field,        Hook::flaw_in,
      Hook::needs_room,    Hook::hears_full_disk,  Hook::proposal,     Hook::released,
      Hook::refounded,     Hook::take_news,        Hook::elected,      Hook::note_quiet,
      Hook::has_registers, Hook::client_stepped,   Hook::judge_clients};

  static Config config(const Scenario& scenario) { return store::servers_of(scenario); }
  static std::vector<std::vector<raft::Record>> initial_records(const Scenario& scenario) {
    raft::Configuration first = first_members(config(scenario).members, scenario.nodes);
    first.level = raft::redundancy_level;
    std::vector<std::vector<raft::Record>> records(first.voters.size(),
                                                   {raft::founding_record(first)});
    records.resize(scenario.nodes);
    return records;
  }

  static Client make_client(NodeId self, const std::vector<NodeId>& servers,
                            const Scenario& scenario, std::uint64_t seed) {
    kv::ClientConfig calls = client_config(scenario);
    calls.session_idle = config(scenario).session_idle;
    return {kv::Client(self, servers, calls, seed),
            store::Worker(store::habits_of(scenario), self.value() - client_base)};
  }
  static constexpr auto operation = store::wish_of;
};

}  // namespace

inline namespace built_in {
Protocol store_protocol() {
  return simulated_protocol<SimulatedStore>(store::format(), store::attacks());
}
}  // namespace built_in

}  // namespace lockstep::sim
