// Whether the store has imported the election's guarded values.
#pragma once

#include "core/advanced_bully/lists.hpp"
#include "core/kv/replica.hpp"

namespace lockstep::leadership {

// If so, a change of members need not wait for the election to copy them. The imports of a quorum
// of the old voters include every acknowledged value.
[[nodiscard]] inline bool store_has_values(const kv::TakenOver& imports,
                                           const advanced_bully::Config& config,
                                           const Roster& roster) {
  return imports.ended || (roster.is_joint() &&
                           advanced_bully::Lists(config, roster).is_old_quorum(imports.from, {}));
}

}  // namespace lockstep::leadership
