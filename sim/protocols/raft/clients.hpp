// Between a scenario and the replicated store: settings, operations and answers. The same in every
// world that runs the scenario.
#pragma once

#include <string_view>

#include "core/kv/client_types.hpp"
#include "core/kv/config.hpp"
#include "core/kv/protocol.hpp"
#include "sim/check/history.hpp"
#include "sim/scenario/scenario.hpp"

namespace lockstep::sim {

// Of a server, and of the cluster that it belongs to.
struct StoreConfig : kv::Config {
  std::uint32_t members = 0;  // RaftSettings::members
  bool named = true;          // RaftSettings::named
  bool refounds = false;      // some fault of the scenario does
  Duration consent_every;     // RaftSettings::consent_every
};
// REQUIRES: a scenario of the protocol raft.
[[nodiscard]] StoreConfig server_config(const Scenario& scenario);
[[nodiscard]] kv::ClientConfig client_config(const Workload& load);
// Also decides on congestion control, whose default depends on the whole scenario.
[[nodiscard]] kv::ClientConfig client_config(const Scenario& scenario);

// "change_members +4 -2 learners cancel"
[[nodiscard]] kv::ChangeMembers change_in(std::string_view verb);
// "transfer_leadership", or "transfer_leadership 3".
[[nodiscard]] kv::TransferLeadership transfer_in(std::string_view verb);

[[nodiscard]] kv::Operation operation_of(const HistoryOperation& wish);
// Fills in what the client was told.
void close_operation(HistoryOperation& operation, const kv::ClientReply& reply);

}  // namespace lockstep::sim
