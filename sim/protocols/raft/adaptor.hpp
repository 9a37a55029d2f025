// What Raft with its key-value store needs to be simulated.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/kv/client.hpp"
#include "core/kv/replica.hpp"
#include "core/text/to_text.hpp"
#include "sim/protocols/raft/clients.hpp"
#include "sim/protocols/raft/fields.hpp"
#include "sim/protocols/raft/format.hpp"
#include "sim/protocols/raft/operator.hpp"
#include "sim/protocols/raft/replicated_tail.hpp"
#include "sim/protocols/raft/watch.hpp"
#include "sim/world/faults/rewrite.hpp"
#include "sim/world/world.hpp"

namespace lockstep::sim {

struct RaftProtocol {
  using Machine = kv::Replica;
  using Client = kv::Client;
  using Config = StoreConfig;
  using Watch = RaftWatch;
  using Operator = RaftOperator;
  static constexpr bool has_clients = true;
  static constexpr HookSet hooks = {
      Hook::wiped,        Hook::cluster_operator, Hook::field,    Hook::flaw_in,
      Hook::needs_room,   Hook::hears_full_disk,  Hook::proposal, Hook::released,
      Hook::refounded,    Hook::take_news,        Hook::elected,  Hook::note_quiet,
      Hook::checked_rules};

  static Config config(const Scenario& scenario) { return server_config(scenario); }
  static Machine make(NodeId node, const Scenario& scenario, const Config& config,
                      std::uint64_t seed, std::uint32_t wiped = 0) {
    const raft::Member self = raft_member(node, wiped, scenario.nodes);
    if (config.members > 0 && (config.named || (config.refounds && wiped > 0)))
      return Machine(self, config, seed);
    std::vector<NodeId> members;
    for (std::uint32_t n = 1; n <= scenario.nodes; ++n) members.push_back(NodeId(n));
    if (config.members > 0) return Machine(self, members, config, seed);
    return Machine(node, std::move(members), config, seed);
  }
  static std::vector<std::vector<raft::Record>> initial_records(const Scenario& scenario) {
    std::vector<std::vector<raft::Record>> records;
    const RaftSettings settings = raft_settings(scenario);
    if (settings.members > 0 && settings.named) {
      records.resize(scenario.nodes);
      for (std::uint32_t n = 0; n < settings.members; ++n)
        records[n] = {raft::founding_record(first_members(settings.members, scenario.nodes))};
      return records;
    }
    const RaftSetup setup = raft_setup(scenario);
    for (const auto& record : setup.durable) {
      records.emplace_back();
      if (record) records.back().push_back(*record);
    }
    return records;
  }
  static std::string flaw_in(const std::vector<raft::Record>& records) {
    return raft::flaw_in(records);
  }
  static std::size_t replicated_tail(const std::vector<raft::Record>& own,
                                     const std::vector<std::vector<raft::Record>>& others) {
    return replicated_raft_tail(own, others);
  }
  // A node whose disk is full tells its machine, which answers clients itself, and turns away what
  // else needs room (node/store/driver.cpp): it goes on to vote.
  static constexpr bool hears_full_disk = true;
  static bool needs_room(const raft::Message& message) {
    const auto* append = std::get_if<raft::AppendEntries>(&message);
    return std::holds_alternative<raft::InstallSnapshot>(message) ||
           (append != nullptr && !append->entries.empty());
  }
  static std::optional<kv::Reply> busy(const kv::Request&) { return std::nullopt; }
  static RoleView role(const Machine& machine) {
    const raft::Raft& raft = machine.raft();
    return {name_of(raft.role()), raft.term().value(), raft.commit().value()};
  }
  static std::string field(const Machine& machine, const std::string& name) {
    return raft_field(machine, name);
  }
  static std::string state_text(const Machine& machine) {
    const raft::Raft& raft = machine.raft();
    return std::string(name_of(raft.role())) + " term=" + to_text(raft.term()) +
           " vote=" + to_text(raft.vote()) + " leader=" + to_text(raft.leader()) +
           " last=" + to_text(raft.log().last_index()) + "/" + to_text(raft.log().last_term()) +
           " commit=" + to_text(raft.commit());
  }
  static std::optional<kv::Request> tell(std::string_view verb) {
    if (verb == "campaign") return kv::Request(kv::Campaign{});
    if (verb.starts_with("transfer_leadership")) return kv::Request(transfer_in(verb));
    if (verb == "name_members") return kv::Request(kv::NameMembers{});
    if (verb == "snapshot") return kv::Request(kv::TakeSnapshot{});
    if (verb.starts_with("change_members")) return kv::Request(change_in(verb));
    return std::nullopt;
  }
  static kv::Request proposal(std::uint32_t number) {
    return kv::ClientRequest{{}, kv::Serial(number), {}, kv::Put{"key", std::to_string(number)}};
  }

  static Client make_client(NodeId self, const std::vector<NodeId>& servers,
                            const Scenario& scenario, std::uint64_t seed) {
    kv::ClientConfig config = client_config(scenario);
    const RaftSettings settings = raft_settings(scenario);
    config.session_idle = settings.members > 0 ? settings.session_idle : Duration();
    return Client(self, servers, config, seed);
  }
  static kv::Operation operation(const HistoryOperation& wish) { return operation_of(wish); }
  static kv::Request&& as_request(Client::Alphabet::Message&& message) {
    return std::get<kv::Request>(std::move(message));
  }
  static void close(HistoryOperation& operation, const kv::ClientReply& reply) {
    close_operation(operation, reply);
  }
};

}  // namespace lockstep::sim

LOCKSTEP_REWRITING(extern template, lockstep::raft::Message);
