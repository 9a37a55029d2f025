// What watchers are told: between the two revisions that an answer names, every change of its span
// that anybody knows of, once, in order, each transaction whole, and nothing else. A watcher goes
// on where its last answer ended, so it has all of them until it is told too_old.
#pragma once

#include "sim/protocols/store/check/findings.hpp"
#include "sim/protocols/store/check/ledger.hpp"

namespace lockstep::sim::store {

// Rules: change missed, change out of order (or twice), torn transaction, change from nowhere.
void check_changes(const Journal& journal, const Ledger& ledger, Findings& findings);

}  // namespace lockstep::sim::store
