// The options of `lockstep maelstrom test`, and the scenario that they describe.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "sim/scenario/scenario.hpp"
#include "support/command_line/word.hpp"

namespace lockstep::sim::maelstrom {

struct TestOptions {
  std::string bin, workload = "lin-kv", concurrency = "1n", latency_dist = "constant";
  std::vector<std::string> arguments, nemesis, consistency_models, faults, settings;
  std::string topology = "grid";
  std::uint32_t node_count = 5;
  std::optional<double> time_limit, rate, latency, nemesis_interval, availability, cpu_limit,
      timeout;
  std::optional<std::uint64_t> key_count, max_txn_length, max_writes_per_key, message_limit;
  std::uint64_t seed = 1, test_count = 1;
  std::string out = "results/runs";
  bool log_stderr = false, log_net_send = false, log_net_recv = false;
  bool real_time = false, json = false, no_write = false;
  std::vector<std::string> operations = {}, node_names = {};
  std::optional<double> preempt = {};
  bool has_node_count = false;  // as in Maelstrom, --node-count overrides the names
  std::optional<double> repeat = {};

  void add_to(command_line::Word& word);
  // Throws BadUsage or ScenarioError.
  [[nodiscard]] Scenario scenario(std::uint64_t run_seed) const;
};

}  // namespace lockstep::sim::maelstrom
