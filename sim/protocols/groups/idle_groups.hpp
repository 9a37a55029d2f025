// Finds the groups that the workload hardly used, from the clients' requests in either world.
#pragma once

#include <vector>

#include "core/groups/shard_map.hpp"
#include "sim/check/history.hpp"
#include "sim/protocols/store/check/journal.hpp"
#include "sim/scenario/scenario.hpp"
#include "sim/world/remarks.hpp"

namespace lockstep::sim::sharded {

// A group is idle if it got less than a tenth of an even share of the requests after the warm-up.
// `map` is the last one. Nothing is said of spare groups, of a run with too few requests to tell,
// or of a run in which shards moved.
void warn_of_idle_groups(const Workload& workload, const groups::ShardMap& map,
                         const std::vector<HistoryOperation>& history,
                         const std::vector<store::Call>& calls, Remarks& remarks);

}  // namespace lockstep::sim::sharded
