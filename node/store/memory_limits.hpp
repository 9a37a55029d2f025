// The limits that follow from a member's memory (docs/reference/memory.md).
#pragma once

#include <cstdint>
#include <map>
#include <string>

#include "net/log/log.hpp"
#include "node/config/config.hpp"

namespace lockstep::node {

// The most data on which this member can restart.
[[nodiscard]] std::uint64_t safe_memory_budget(const Config& config);

// For the large requests that a port has not answered yet, and for the responses that its clients
// have not read yet. Both come on top of the budget.
[[nodiscard]] std::size_t request_allowance(const Config& config);
[[nodiscard]] std::size_t response_allowance(const Config& config);

// The settings for one of so many replicas. Defaults that do not fit into memory are lowered.
[[nodiscard]] kv::Config fitted_to_memory(const Config& config, std::uint64_t replicas = 1);

// The budgets of smaller members are stored, because such a member may be down after a restart.
// A failure is only logged, so that a node with a full disk still starts.
using PeerBudgets = std::map<std::uint32_t, std::uint64_t>;
[[nodiscard]] PeerBudgets read_peer_budgets(const std::string& directory, net::Log& log);
void write_peer_budgets(const std::string& directory, const PeerBudgets& budgets, net::Log& log);

}  // namespace lockstep::node
