// What many groups behind coordinators need to be simulated.
#include "sim/world/protocol.hpp"

#include <algorithm>

#include "core/groups/founding.hpp"
#include "sim/protocols/groups/attacks.hpp"
#include "sim/protocols/groups/format.hpp"
#include "sim/protocols/groups/journal/replayed_store.hpp"
#include "sim/protocols/groups/news.hpp"
#include "sim/protocols/groups/operator.hpp"
#include "sim/protocols/groups/picture.hpp"
#include "sim/protocols/groups/replicated_tail.hpp"
#include "sim/protocols/raft/clients.hpp"
#include "sim/protocols/raft/format.hpp"
#include "sim/protocols/store/format.hpp"
#include "sim/world/world.hpp"

namespace lockstep::sim {
namespace {

std::size_t snapshot_bytes_of(groups::State state) {
  std::size_t bytes = 0;
  state.begin_scan();
  while (const std::size_t part = state.next_part(kv::page_bytes).size()) bytes += part;
  return bytes;
}

struct SimulatedGroups {
  using Machine = sharded::Member;
  using Client = sharded::Client;
  using Config = sharded::Plan;
  using Watch = sharded::WatchWithNews;
  using Operator = sharded::Operator;
  static constexpr auto picture_facts = groups_picture_facts;
  static constexpr bool has_clients = true;
  static constexpr bool has_registers = false;  // not only: the watch judges them with the rest
  static constexpr HookSet hooks = {
      Hook::cluster_operator, Hook::field,         Hook::flaw_in,    Hook::needs_room,
      Hook::hears_full_disk,  Hook::has_registers, Hook::released,   Hook::take_news,
      Hook::client_stepped,   Hook::judge_clients, Hook::started,    Hook::crashed,
      Hook::finished,         Hook::add_witnesses, Hook::add_figures};

  static Config config(const Scenario& scenario) { return sharded::plan_of(scenario); }
  static Machine make(NodeId node, const Scenario& /*scenario*/, const Config& plan,
                      std::uint64_t seed) {
    return {node, plan, seed};
  }
  // The machine sorts out what is in a parcel.
  static constexpr bool hears_full_disk = true;
  static bool needs_room(const groups::Message& message) {
    const auto* const parcel = std::get_if<groups::Parcel>(&message);
    return parcel != nullptr &&
           std::all_of(parcel->messages.begin(), parcel->messages.end(),
                       [](const auto& one) { return groups::needs_room(one.message); });
  }
  static std::optional<groups::Reply> busy(const groups::Request& /*asked*/) {
    return std::nullopt;
  }
  static std::vector<std::vector<groups::Record>> initial_records(const Scenario& scenario) {
    const Config plan = config(scenario);
    raft::Configuration first = first_members(scenario.nodes, scenario.nodes);
    first.level = plan.node.level;
    auto disks = groups::founding_records(plan.map, first.voters);
    for (std::size_t node = 0; plan.setup.system && node < disks.size(); ++node)
      disks[node].push_back(
          {groups::system_group, first.voters[node].folder, raft::founding_record(first)});
    return disks;
  }
  static std::string flaw_in(const std::vector<groups::Record>& records) {
    return groups::flaw_in(records);
  }
  static constexpr auto replicated_tail = sharded::replicated_tail;

  // Each group has its terms; the node has none.
  static RoleView role(const Machine& node) {
    if (node.groups_led() > 0) return {"leader"};
    return {node.groups().empty() ? "coordinator" : "follower"};
  }
  static std::string field(const Machine& node, const std::string& name) {
    if (name == "groups_led") return std::to_string(node.groups_led());
    if (name == "replicas") return std::to_string(node.groups().size());
    if (name != "keys" && name != "locks" && name != "bytes") {
      const groups::Replica* const own = node.replica(groups::map_group);
      return own == nullptr || own->state().seat() == nobody
                 ? "none"
                 : sharded::field_of(own->state().map(), name);
    }
    std::size_t count = 0;
    for (const groups::GroupId group : node.groups()) {
      const groups::Shards& shards = node.replica(group)->state().shards();
      if (name == "bytes") count += snapshot_bytes_of(node.replica(group)->state());
      if (name == "keys") count += shards.store().data().size();
      if (name == "locks") count += shards.tables().belongings.locks.size();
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
    kv::ClientConfig calls = client_config(scenario);
    calls.session_idle = Duration();
    return {kv::Client(self, in_connection_order(scenario, self, asked, seed), calls, seed),
            scenario.workload.keys, sharded::rooms_of(scenario), sharded::teams_of(scenario)};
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

inline namespace built_in {
Protocol groups_protocol() {
  Protocol protocol = simulated_protocol<SimulatedGroups>(sharded::format(), sharded::attacks());
  protocol.make_server_replay = [](const Scenario& scenario) {
    return replayed_store(scenario.nodes);
  };
  return protocol;
}
}  // namespace built_in

}  // namespace lockstep::sim
