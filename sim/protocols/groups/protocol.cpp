// What many groups behind coordinators need to be simulated.
#include "sim/protocols/protocol.hpp"

#include <algorithm>

#include "core/groups/founding.hpp"
#include "sim/protocols/groups/attacks.hpp"
#include "sim/protocols/groups/format.hpp"
#include "sim/protocols/groups/operator.hpp"
#include "sim/protocols/groups/watch.hpp"
#include "sim/protocols/raft/clients.hpp"
#include "sim/protocols/raft/format.hpp"
#include "sim/protocols/store/format.hpp"
#include "sim/world/world.hpp"

namespace lockstep::sim {
namespace {

// "owner.KEY" and "shares.GROUP", by the map of a member of the map group.
std::string map_field(const groups::Node& node, const std::string& name) {
  const groups::Replica* const replica = node.replica(groups::map_group);
  if (replica == nullptr || replica->state().seat() == nobody) return "none";
  const groups::ShardMap& map = replica->state().map();
  if (name == "map_number") return to_text(map.number);
  const std::string word = name.substr(name.find('.') + 1);
  const auto label_of = [&](const groups::Owner& owner) {
    return map.groups.find(owner.group)->label;
  };
  if (name.starts_with("owner.")) return label_of(*map.shards.find(map.shard_of(word).from));
  return std::to_string(std::count_if(map.shards.begin(), map.shards.end(), [&](const auto& one) {
    return label_of(one.second) == word;
  }));
}

struct SimulatedGroups {
  using Machine = groups::Node;
  using Client = sharded::Client;
  using Config = sharded::Plan;
  using Watch = sharded::Watch;
  using Operator = sharded::Operator;
  static constexpr bool has_clients = true;
  static constexpr bool has_registers = false;  // not only: the watch judges them with the rest

  static Config config(const Scenario& scenario) { return sharded::plan_of(scenario); }
  static Machine make(NodeId node, const Scenario& scenario, const Config& plan,
                      std::uint64_t seed) {
    return {raft_member(node, 0, scenario.nodes), plan.node, seed};
  }
  static std::vector<std::vector<groups::Record>> initial_records(const Scenario& scenario) {
    return groups::founding_records(config(scenario).map,
                                    first_members(scenario.nodes, scenario.nodes).voters);
  }
  static std::string flaw_in(const std::vector<groups::Record>& records) {
    return groups::flaw_in(records);
  }

  // Each group has its terms; the node has none.
  static RoleView role(const Machine& node) {
    if (node.groups_led() > 0) return {"leader"};
    return {node.groups().empty() ? "coordinator" : "follower"};
  }
  static std::string field(const Machine& node, const std::string& name) {
    if (name == "groups_led") return std::to_string(node.groups_led());
    if (name != "keys" && name != "locks") return map_field(node, name);
    std::size_t count = 0;
    for (const groups::GroupId group : node.groups()) {
      const groups::Shards& shards = node.replica(group)->state().shards();
      count +=
          name == "keys" ? shards.store().data().size() : shards.tables().belongings.locks.size();
    }
    return std::to_string(count);
  }
  static std::string state_text(const Machine& node) {
    return std::string(role(node).role) + " groups=" + std::to_string(node.groups().size()) +
           " led=" + field(node, "groups_led") + " keys=" + field(node, "keys") +
           " locks=" + field(node, "locks");
  }
  static std::optional<groups::Request> tell(std::string_view verb) {
    if (verb == "hand_over") return groups::HandOver{};
    if (verb == "snapshot") return raft::TakeSnapshot{};
    return std::nullopt;
  }

  static Client make_client(NodeId self, const std::vector<NodeId>& /*servers*/,
                            const Scenario& scenario, std::uint64_t seed) {
    // Each begins with another one, as behind a balancer.
    std::vector<NodeId> asked = sharded::coordinators_of(scenario);
    const auto first = static_cast<std::ptrdiff_t>(self.value() % asked.size());
    std::rotate(asked.begin(), asked.begin() + first, asked.end());
    kv::ClientConfig calls = client_config(scenario.workload);
    calls.session_idle = Duration();
    return {kv::Client(self, asked, calls, seed), scenario.workload.keys};
  }
  static constexpr auto operation = store::wish_of;
  static constexpr auto close = close_operation;
  static groups::Request as_request(Client::Alphabet::Message&& message) {
    auto* const asked = std::get_if<kv::ClientRequest>(&std::get<kv::Request>(message));
    return asked != nullptr ? groups::Request(std::move(*asked)) : kv::OpenSession{};
  }
  static Client::Alphabet::Message for_client(groups::Reply&& reply) {
    return std::get<kv::Reply>(std::move(reply));
  }
};

}  // namespace

Protocol groups_protocol() {
  return {sharded::format(), run_in_world<SimulatedGroups>, sharded::attacks()};
}

}  // namespace lockstep::sim
