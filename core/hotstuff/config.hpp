// HotStuff's settings and limits.
#pragma once

#include <cstdint>
#include <string_view>

#include "core/base/fields.hpp"
#include "core/base/time.hpp"

namespace lockstep::hotstuff {
inline namespace built_in {

// Each commit rule comes with its voting rule (safety_rules.hpp). Only the first two are correct.
LOCKSTEP_ENUM(CommitRule, three_chain, two_chain, three_chain_with_gaps, two_chain_with_gaps,
              two_phase);

inline constexpr std::size_t max_command_bytes = 1024;
inline constexpr std::size_t max_block_commands = 32;
inline constexpr std::size_t max_pending_commands = 1024;
inline constexpr std::size_t max_fetched_blocks = 16;  // in one message

struct Config {
  CommitRule commit_rule = CommitRule::three_chain;
  Duration round_timeout = milliseconds(100);
  Duration block_interval = milliseconds(5);  // the shortest time between two proposals
  std::uint32_t retained_blocks = 64;         // committed blocks that peers can still fetch
  std::uint32_t quorum = 0;                   // 0 selects the smallest safe quorum
  LOCKSTEP_FIELDS(Config, commit_rule, round_timeout, block_interval, retained_blocks, quorum);
};

// Returns an error message, or an empty string if the configuration is valid.
[[nodiscard]] constexpr std::string_view refusal(const Config& config, std::uint32_t nodes) {
  if (config.round_timeout < milliseconds(1) || config.round_timeout > seconds(3600))
    return "round_timeout must be from 1 ms to 1 h; try \"100 ms\"";
  if (config.block_interval >= config.round_timeout)
    return "block_interval must be below round_timeout, or every round times out";
  if (config.block_interval <= Duration(0) && (nodes == 1 || config.quorum == 1))
    return "block_interval must be above 0 if one node is a quorum; try \"5 ms\"";
  if (config.retained_blocks == 0) return "retained_blocks must be at least 1; try 64";
  if (config.quorum > nodes) return "quorum exceeds the number of nodes; omit it for a safe quorum";
  return {};
}

}  // namespace built_in
}  // namespace lockstep::hotstuff
