// Compares what every read has found with what the clients have written. These checks assume no
// order of the operations, so they apply to every store, whatever consistency it promises.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <span>
#include <string>

#include "sim/check/history.hpp"

namespace lockstep::sim::programs {

// The history has each element of a set only once. This table has the elements that a read
// returned several times, by the read's id, with their numbers.
using RepeatedElements = std::map<std::uint64_t, std::map<std::string, std::size_t>>;

// The first finding of each kind. The pointers lead into the history.
struct ReadValueFindings {
  struct Unwritten {
    const HistoryOperation* read;
    std::string key, value;
  };
  struct Duplicate {
    const HistoryOperation *read, *write;
    std::size_t copies;
  };
  std::optional<Unwritten> unwritten;
  std::optional<Duplicate> duplicate;          // of an acknowledged write that was sent once
  std::optional<Duplicate> excused_duplicate;  // of any other write
  bool could_find_duplicate = false;           // a read showed a write of the first kind
};

// The operations have `invoked_order` and `returned_order`, and every transaction has its `parts`.
// A read may show any write of a transaction, because that is a matter of the isolation level.
[[nodiscard]] ReadValueFindings check_read_values(
    std::span<const HistoryOperation> history, bool is_set, const RepeatedElements& repeated,
    const std::function<bool(const HistoryOperation&)>& was_sent_once);
// The same for transactions on lists. Their duplicates are left to the check of isolation.
[[nodiscard]] ReadValueFindings check_read_lists(std::span<const HistoryOperation> history);

}  // namespace lockstep::sim::programs
