// What is read at a revision is what the writes up to that revision left, and revisions keep to
// real time. This holds histories of any length to the store's own numbers.
#pragma once

#include "sim/protocols/store/check/findings.hpp"
#include "sim/protocols/store/check/ledger.hpp"

namespace lockstep::sim::store {

// Rule: revision goes back. A read is at no lower one than was told before it was sent, a write at
// a higher one, and at one of its own.
void check_revisions(const Journal& journal, Findings& findings);

// Rule: read differs. Of pages, and of what transactions read before they write it.
void check_reads(const Journal& journal, const Ledger& ledger, Findings& findings);

}  // namespace lockstep::sim::store
