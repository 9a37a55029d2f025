// HotStuff's settings and limits.
#pragma once

#include <cstdint>
#include <string_view>

#include "core/base/fields.hpp"
#include "core/base/time.hpp"
#include "core/quorum/batch_limit.hpp"

namespace lockstep::hotstuff {
inline namespace built_in {

// Each commit rule comes with its voting rule (safety_rules.hpp). Only the first two are correct.
LOCKSTEP_ENUM(CommitRule, three_chain, two_chain, three_chain_with_gaps, two_chain_with_gaps,
              two_phase);

// How the round timeout follows a slow network: up to about nine times its first value, or by
// doubling after each round that times out, as in the paper.
LOCKSTEP_ENUM(TimeoutGrowth, bounded, doubling);

// The first three limits apply to submitted commands, and not to the requests of clients.
inline constexpr std::size_t max_command_bytes = 1024;
inline constexpr std::size_t max_block_commands = 32;
inline constexpr std::size_t max_pending_commands = 1024;
inline constexpr std::size_t max_fetched_blocks = 16;  // in one message
inline constexpr std::size_t max_request_bytes = std::size_t{64} << 20;

struct Config {
  CommitRule commit_rule = CommitRule::three_chain;
  Duration round_timeout = milliseconds(100);
  Duration block_interval = milliseconds(5);  // the shortest time between two proposals
  std::uint32_t retained_blocks = 64;         // committed blocks that peers can still fetch
  std::uint32_t quorum = 0;                   // 0 selects the smallest safe quorum
  std::uint32_t batch_size = 400;             // clients' requests in a block
  bool digests_only = false;                  // proposals name those requests by their digests
  std::uint32_t checkpoint_interval = 64;     // in blocks; the same on every replica
  std::uint32_t request_bytes = 0;            // the simulated size of a request; 0: its real size
  std::uint32_t reply_bytes = 0;              // the same for a reply
  TimeoutGrowth timeout_growth = TimeoutGrowth::bounded;
  LOCKSTEP_FIELDS(Config, commit_rule, round_timeout, block_interval, retained_blocks, quorum,
                  batch_size, digests_only, checkpoint_interval, request_bytes, reply_bytes,
                  timeout_growth);
};

// The `wire_size` of a message for one of the last two settings.
[[nodiscard]] constexpr std::int64_t declared_size(std::uint32_t bytes) {
  return bytes == 0 ? -1 : std::int64_t{bytes};
}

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
  if (config.batch_size == 0 || config.batch_size > quorum::max_batch_size)
    return "batch_size must be from 1 to 10000; try 400";
  if (config.checkpoint_interval == 0) return "checkpoint_interval must be at least 1; try 64";
  if (config.request_bytes > max_request_bytes || config.reply_bytes > max_request_bytes)
    return "request_bytes and reply_bytes must be at most 67108864; omit them for the real sizes";
  return {};
}

}  // namespace built_in
}  // namespace lockstep::hotstuff
