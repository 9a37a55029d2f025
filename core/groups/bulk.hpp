// Bulk: the records of moves and snapshots, for which no client waits.
#pragma once

#include <optional>
#include <vector>

#include "core/groups/alphabet.hpp"

namespace lockstep::groups {

// Not the tail of a move, whose shard may be frozen. It reads the heads of entries alone.
[[nodiscard]] bool is_bulk(const Record& record);

// For a driver: keeps bulk back while other records come often, so that it shares the sync of the
// next one and takes none of its own. Promises the records' order; to the machine it is a disk that
// takes `longest` more at times.
class BulkQueue {
 public:
  static constexpr Duration longest = milliseconds(3);

  // What is to be written at once, of these and of those that were kept back.
  [[nodiscard]] std::vector<Record> pass(Instant now, std::vector<Record> records);
  // Call pass() then, with or without records.
  [[nodiscard]] std::optional<Instant> due() const {
    return kept_.empty() ? std::nullopt : std::optional(until_);
  }

 private:
  std::vector<Record> kept_;
  Instant until_;
};

}  // namespace lockstep::groups
