// Which value the leader of a new view may propose. The published flaws of Zyzzyva and FaB are both
// in this rule.
#pragma once

#include <optional>
#include <vector>

#include "core/fast_bft/messages.hpp"

namespace lockstep::fast_bft {
inline namespace built_in {

LOCKSTEP_ENUM(Selection, repaired, zyzzyva, fab);

// Returns the value that the n - f statuses require, `preferred` if they allow any value, and
// nothing if they allow none.
[[nodiscard]] std::optional<Value> select_value(Selection rule, const std::vector<Status>& statuses,
                                                std::uint32_t f, Value preferred);

}  // namespace built_in
}  // namespace lockstep::fast_bft
