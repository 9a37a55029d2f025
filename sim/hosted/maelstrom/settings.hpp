// The `config` of a scenario that tests a Maelstrom program. docs/reference/maelstrom.md has the
// keys.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "core/base/ratio.hpp"
#include "core/base/strong.hpp"
#include "sim/check/maelstrom/message.hpp"
#include "sim/hosted/supervisor/process.hpp"

namespace lockstep::sim {
class Reader;
}

namespace lockstep::sim::maelstrom {

inline constexpr std::uint32_t most_nodes = 200, most_clients = 10'000;
inline constexpr std::uint64_t most_requests = 1'000'000;

struct PlannedRequest {
  Instant at;
  std::uint32_t client = 0;  // counted from 0; it talks to the node `client % nodes`
  Body body;
};

struct Settings {
  std::uint32_t nodes = 1;
  supervisor::Command command;
  bool real_time = false;
  std::uint64_t message_limit = 25'000;  // for one node in one second

  std::string workload;
  std::uint32_t clients = 1;
  std::optional<Ratio> rate;  // generated requests per second; none: only the script
  std::vector<PlannedRequest> script;
  std::optional<Duration> timeout;
  std::string topology;
  std::optional<std::uint64_t> key_count;
  std::uint64_t max_txn_length = 4, max_writes_per_key = 16;

  Ratio availability;
  std::vector<std::string> consistency_models{"strict-serializable"};

  std::vector<std::string> operations = {};  // of lin-kv; empty: all
  std::vector<std::string> node_names = {};  // one for each node; empty: n0, n1 and so on
  Ratio repeat = {};  // of a set's additions, those that add an earlier element again

  // Nodes are counted from 0.
  [[nodiscard]] std::string name_of(std::uint32_t node) const;
  [[nodiscard]] std::optional<std::uint32_t> node_named(const std::string& name) const;
  // The simulator counts from 1. Nodes with given names keep their order. Otherwise n0 is the
  // simulator's last node, so that all other nodes have the same name in both.
  [[nodiscard]] std::uint32_t node_of(NodeId id) const {
    return node_names.empty() ? id.value() % nodes : id.value() - 1;
  }
  [[nodiscard]] NodeId id_of(std::uint32_t node) const {
    return NodeId(!node_names.empty() ? node + 1 : node == 0 ? nodes : node);
  }
};

[[nodiscard]] const std::vector<std::string>& operation_names();

// Throws ScenarioError.
[[nodiscard]] Settings read_settings(Reader& config, std::uint32_t nodes);
// Why the file cannot be run and what to do about it, or nothing if it can be run.
[[nodiscard]] std::optional<std::string> program_problem(const std::string& path);

}  // namespace lockstep::sim::maelstrom
