// Loads the message log for a start, without the records that the state machine would ignore.
//
// If the messages do not fit into memory, messages.keep_bytes is applied while they are read.
#pragma once

#include <cstdint>
#include <map>
#include <vector>

#include "core/lamport/alphabet.hpp"
#include "core/lamport/config.hpp"
#include "net/storage/shared_log.hpp"

namespace lockstep::node {

// What a message counts for in the memory budget, beside its text.
inline constexpr std::uint64_t message_overhead = 384;

struct RecoveredMessages {
  std::vector<lamport::Record> records;
  // Messages that were dropped now. If there are any, the last record is a new Summary, which the
  // caller must append to the log.
  std::uint64_t dropped = 0;
  // From a place in `records` on: how many earlier records of the log were not loaded.
  std::map<std::uint64_t, std::uint64_t> skipped = {{0, 0}};

  // Translates lamport::Lamport::obsolete() to a number of records in the log.
  [[nodiscard]] std::uint64_t in_log(std::uint64_t obsolete) const {
    return obsolete + std::prev(skipped.upper_bound(obsolete))->second;
  }
};

// `memory`: the bytes that are available. Throws net::StorageFailed.
[[nodiscard]] RecoveredMessages recover_messages(const net::MachineLog& log,
                                                 const lamport::Config& config,
                                                 std::uint64_t memory);

}  // namespace lockstep::node
