// A procedure on a store that has all its keys: a group's own, or what a transaction has locked.
#pragma once

#include "core/kv/store.hpp"

namespace lockstep::groups {

// Committed, with all its writes at that revision; or Refused as store_full or too_large, with
// none. REQUIRES: the action is a kv::Procedure, and well formed.
[[nodiscard]] kv::Result apply_procedure(kv::Store& store, kv::Revision revision,
                                         const kv::Authorized& asked, kv::Feed* feed);

}  // namespace lockstep::groups
