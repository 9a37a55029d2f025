// What the store, the election and the message log need to be simulated on the same nodes.
#include "sim/world/protocol.hpp"
#include "core/advanced_bully/records.hpp"
#include "core/lamport/records.hpp"
#include "sim/protocols/advanced_bully/hospital.hpp"
#include "sim/protocols/advanced_bully/rules.hpp"
#include "sim/protocols/one_leader/attacks.hpp"
#include "sim/protocols/one_leader/service_clients.hpp"
#include "sim/protocols/one_leader/watch.hpp"
#include "sim/protocols/raft/adaptor.hpp"
#include "sim/protocols/sides.hpp"

namespace lockstep::sim {
namespace {

struct OneLeaderProtocol {
  using Machine = one_leader::Member;
  using Client = RaftProtocol::Client;
  using Config = one_leader::Plan;
  using Watch = one_leader::Watch;
  using Operator = one_leader::ServiceClients;
  using Alphabet = Machine::Alphabet;
  static constexpr bool has_clients = true;
  static constexpr HookSet hooks = {Hook::field,     Hook::flaw_in,     Hook::disturbed,
                                    Hook::take_news, Hook::needs_room,  Hook::hears_full_disk,
                                    Hook::wiped,     Hook::clock_tells, Hook::cluster_operator};

  static Config config(const Scenario& scenario) { return one_leader::plan_of(scenario); }
  static Machine make(NodeId node, const Scenario& scenario, const Config& plan, std::uint64_t seed,
                      std::uint32_t wiped = 0) {
    return {node, scenario, plan, seed, wiped};
  }
  static std::vector<std::vector<Alphabet::Record>> initial_records(const Scenario& scenario) {
    const Config plan = config(scenario);
    raft::Configuration first = first_members(plan.store.members, scenario.nodes);
    first.level = plan.joint.level;
    const std::vector<Alphabet::Record> disk{
        Machine::Three::Alphabet::Record(raft::founding_record(first))};
    std::vector disks(plan.store.members, disk);
    disks.resize(scenario.nodes);
    return disks;
  }
  static std::string flaw_in(const std::vector<Alphabet::Record>& records) {
    using Guests = Machine::Guests::Alphabet;
    const auto all = PairSide<Alphabet, 0>::records(records);
    const auto guests = PairSide<Machine::Three::Alphabet, 1>::records(all);
    std::string flaw = raft::flaw_in(PairSide<Machine::Three::Alphabet, 0>::records(all));
    if (flaw.empty()) flaw = advanced_bully::flaw_in(PairSide<Guests, 0>::records(guests));
    return flaw.empty() ? lamport::flaw_in(PairSide<Guests, 1>::records(guests)) : flaw;
  }

  // The store and the election answer their own requests, and Member refuses orders.
  static constexpr bool hears_full_disk = true;
  static bool needs_room(const Alphabet::Message& message) {
    const auto* three = std::get_if<0>(&message);
    if (three == nullptr) return false;
    if (const auto* store = std::get_if<0>(three)) return RaftProtocol::needs_room(*store);
    const auto& guest = std::get<1>(*three);
    if (const auto* election = std::get_if<0>(&guest)) return is_bulk(*election);
    return lamport::needs_room(std::get<1>(guest));
  }
  static std::optional<Alphabet::Reply> busy(const Alphabet::Request& request) {
    const auto* const of_log = std::get_if<1>(std::get_if<1>(std::get_if<0>(&request)));
    const auto* const post = std::get_if<lamport::Post>(of_log);
    if (post == nullptr) return std::nullopt;
    return Alphabet::Reply(std::in_place_index<0>, std::in_place_index<1>, std::in_place_index<1>,
                           lamport::Busy{{}, post->origin.sequence});
  }

  static RoleView role(const Machine& member) { return RaftProtocol::role(member.store().machine); }
  static std::string field(const Machine& member, const std::string& name) {
    constexpr std::string_view guarded = "guarded.";
    if (name == "elected") return nodes_field({member.election().machine.leader()});
    if (name == "log_leader") return nodes_field({member.messages().machine.leader()});
    if (name == "messages") return std::to_string(member.messages().machine.log().order().size());
    if (!name.starts_with(guarded)) return raft_field(member.store().machine, name);
    const auto value =
        member.store().machine.store().guarded().read(name.substr(guarded.size())).value;
    return value.value_or("none");
  }
  static std::string state_text(const Machine& member) {
    return RaftProtocol::state_text(member.store().machine) +
           " elected=" + field(member, "elected") + " log_leader=" + field(member, "log_leader");
  }
  static std::optional<Alphabet::Request> tell(std::string_view verb) {
    using enum one_leader::Deed;
    for (const auto deed : {act, act_late, post, act_audited, post_large}) {
      if (verb == name_of(deed)) return one_leader::Order{deed};
    }
    if (verb == "hand_over") return Machine::of_election(advanced_bully::HandOver{});
    if (const auto hospital = hospital_in(verb))
      return Machine::of_election(advanced_bully::SetHospital{*hospital});
    if (verb == "upgrade") return Machine::of_store(kv::RaiseLevel{raft::fencing_level});
    if (auto asked = RaftProtocol::tell(verb)) return Machine::of_store(*std::move(asked));
    return std::nullopt;
  }

  // Clients are the store's.
  static Client make_client(NodeId self, const std::vector<NodeId>& servers,
                            const Scenario& scenario, std::uint64_t seed) {
    return RaftProtocol::make_client(self, servers, side_of(scenario, "raft"), seed);
  }
  static constexpr auto operation = operation_of;
  static constexpr auto close = close_operation;
  static Alphabet::Request as_request(Client::Alphabet::Message&& message) {
    return Machine::of_store(RaftProtocol::as_request(std::move(message)));
  }
  static Client::Alphabet::Message for_client(Alphabet::Reply&& reply) {
    return std::get<0>(std::get<0>(std::move(reply)));
  }
};

}  // namespace

inline namespace built_in {
Protocol one_leader_protocol() {
  return simulated_protocol<OneLeaderProtocol>(one_leader::format(), one_leader::attacks());
}
}  // namespace built_in

}  // namespace lockstep::sim
