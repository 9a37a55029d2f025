// Loads the records of the store or of the groups for a start.
//
// A log can be several times larger than its data. If memory is short, the entries that a start
// ignores stay on the disk: those before the newest whole snapshot, and unfinished snapshots.
#pragma once

#include <cstdint>
#include <vector>

#include "core/groups/alphabet.hpp"
#include "net/storage/shared_log.hpp"

namespace lockstep::node {

// `memory`: the bytes that are available. Both throw net::StorageFailed.
[[nodiscard]] std::vector<raft::Record> load_store_records(const net::MachineLog& log,
                                                           std::uint64_t memory);
[[nodiscard]] std::vector<groups::Record> load_group_records(const net::MachineLog& log,
                                                             std::uint64_t memory);

}  // namespace lockstep::node
