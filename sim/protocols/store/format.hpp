// The scenario format of the store at raft::revisions_level, whose clients run transactions,
// watches and locks. The same in every world that runs the scenario.
#pragma once

#include "sim/protocols/raft/clients.hpp"
#include "sim/protocols/store/jobs/job.hpp"
#include "sim/scenario/formats.hpp"

namespace lockstep::sim::store {

[[nodiscard]] ProtocolFormat format();
// Without the rules that the format takes from other protocols.
[[nodiscard]] RuleTable rule_table();

// REQUIRES, of these two: a scenario of the protocol store.
[[nodiscard]] StoreConfig servers_of(const Scenario& scenario);
[[nodiscard]] Habits habits_of(const Scenario& scenario);

[[nodiscard]] Wish wish_of(const HistoryOperation& operation);

}  // namespace lockstep::sim::store
