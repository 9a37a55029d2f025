// Leases and the locks that rest on them, by what clients were told.
//
// An answer shows that a lease was alive at some time after the call was sent, or that it had
// ended by the time of the answer. Only that much is held against the store.
#pragma once

#include <optional>

#include "sim/protocols/store/check/findings.hpp"
#include "sim/protocols/store/check/journal.hpp"

namespace lockstep::sim::store {

struct LeaseTerms {
  bool true_clocks = true;  // otherwise nothing is said of how long a lease lasts
  Instant calm_since;       // the last fault
  // Within which the cluster works again after that; none: it need not, and no lease need end.
  std::optional<Duration> recovers_within = {};
};

// Rules:
// - lease ends early: unrevoked, within its time to live from when an acknowledged grant or
//   keep-alive was sent;
// - lease never ends: it is alive twice its time to live and `recovers_within` after the last fault
//   and the last keep-alive;
// - lease outlives its end: it, a key or a lock of it is there after it was seen to have ended;
// - older token accepted: a write under a lock's token at a revision behind a later acquisition.
// REQUIRES: a lock is taken by a transaction that puts it if it is absent, and is written by no
// other; it is deleted under its own token or not at all.
void check_leases(const Journal& journal, const LeaseTerms& terms, Findings& findings);

}  // namespace lockstep::sim::store
