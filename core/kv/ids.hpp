// Names of a client's session and of its operations in it, of revisions and of leases.
#pragma once

#include "core/base/strong.hpp"
#include "core/raft/types.hpp"

namespace lockstep::kv {

// The log index at which the session was opened: never used twice. 0: none, enough for reads.
using SessionId = Strong<struct SessionIdTag>;
// Counts the operations of a client from 1.
using Serial = Strong<struct SerialTag>;
// Of the store, the last entry that it has applied; of a key, the last one that wrote it.
using Revision = raft::LogIndex;
// The log index at which the lease was granted. 0: none.
using LeaseId = Strong<struct LeaseIdTag>;

}  // namespace lockstep::kv
