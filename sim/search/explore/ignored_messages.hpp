// The proof behind the reduction `drop_ignored`.
//
// The search drops a message as soon as delivering it would be an idle step, and marks that step
// as `dropped`. This is sound only if the delivery stays idle in every state that the receiver
// reaches later, by steps marked as `taken`, and if the checker ignores all those deliveries. If
// so, every path of the full search is a path of the reduced one with idle steps added.
#pragma once

#include <unordered_set>

#include "sim/search/explore/model.hpp"

namespace lockstep::sim::explore {

// The pairs of a node state and a checker state that occur together, as pair_key().
using Occurrences = std::unordered_set<std::uint64_t>;

// Returns false if some message was dropped too early. Its steps are then marked `must_keep`, and
// the search must start again. Also returns false once `stopped()` is true.
[[nodiscard]] bool confirm_drops(Model& model, const Occurrences& occurrences,
                                 const std::function<bool()>& stopped);

}  // namespace lockstep::sim::explore
