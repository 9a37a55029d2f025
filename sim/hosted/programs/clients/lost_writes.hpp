// Compares the final read of a key with the key's writes. No order of operations is assumed beyond
// this: a write can be replaced only by a write that had not returned before the first one began.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <vector>

#include "sim/check/history.hpp"

namespace lockstep::sim::programs {

// Whether the operation is a write that can have taken effect before the read returned.
[[nodiscard]] bool may_have_written(const HistoryOperation& operation,
                                    const HistoryOperation& read);

struct FinalReadFindings {
  std::vector<const HistoryOperation*> lost;  // acknowledged before the read began
  std::optional<std::string> unwritten;       // the value or element that no write explains
};

// `operations` are those of the read's key, with `invoked_order` and `returned_order`. For a set,
// `read.found` is a JSON list of strings. If a string is unwritten, `lost` stays empty.
[[nodiscard]] FinalReadFindings check_final_read(
    std::span<const HistoryOperation* const> operations, const HistoryOperation& read, bool is_set);

}  // namespace lockstep::sim::programs
