// The scenario format of Raft with its key-value store: config, setup, and its words.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "core/kv/config.hpp"
#include "core/raft/config.hpp"
#include "core/raft/configuration.hpp"
#include "core/raft/types.hpp"
#include "sim/scenario/formats.hpp"

namespace lockstep::sim {

struct RaftSettings {
  raft::Config raft;
  bool read_index = true;  // "reads": "read_index"; false: "local", answered without asking anybody
  bool sessions = true;    // duplicates of a client's request are recognised
  // The log names the members: the first so many nodes at first. 0: all of them, for good.
  std::uint32_t members = 0;
  bool named = true;  // false: not before an order says so
  Duration consent_every;  // where raft.asks_consent
  Duration session_idle = kv::usual_session_idle;
  std::uint64_t max_answer_bytes = kv::Config{}.max_answer_bytes;
};

// What each node finds on its disk when it starts for the first time: nothing, or one record with
// its term, vote and log. The entries are no-ops, so that they mean the same in every log.
struct RaftSetup {
  std::vector<std::optional<raft::Record>> durable;  // [node - 1]
};

[[nodiscard]] ProtocolFormat raft_format();
[[nodiscard]] RuleTable raft_rule_table();

// With `nodes` above 0 members may change among so many.
[[nodiscard]] RaftSettings read_raft_config(Reader& config, std::uint32_t nodes = 0);
[[nodiscard]] RaftSetup read_raft_setup(Reader& setup, std::uint32_t nodes);

// It makes a new cluster, which may lack what the old one acknowledged.
[[nodiscard]] bool refounds(const Fault& fault);

// From the texts a Scenario keeps.
[[nodiscard]] RaftSettings raft_settings(const Scenario& scenario);
[[nodiscard]] RaftSetup raft_setup(const Scenario& scenario);

// One of so many nodes, whose disk was wiped so many times, as the log names it.
[[nodiscard]] raft::Member raft_member(NodeId node, std::uint32_t wiped, std::uint32_t nodes);
// Who the members are at first, where the log names them.
[[nodiscard]] raft::Configuration first_members(std::uint32_t members, std::uint32_t nodes);

}  // namespace lockstep::sim
