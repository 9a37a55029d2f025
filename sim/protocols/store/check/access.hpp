// Who was let in: a token from when it is added until it is revoked, for the keys of its roles;
// who shows none, until the first token is added.
#pragma once

#include "sim/protocols/store/check/findings.hpp"
#include "sim/protocols/store/check/journal.hpp"

namespace lockstep::sim::store {

// Rules: revoked token accepted (in a call that was sent after the acknowledgement), and token
// misjudged (it is unknown before anybody revoked it, or its roles are taken for others).
// REQUIRES: no label is used twice.
void check_access(const Journal& journal, Findings& findings);

}  // namespace lockstep::sim::store
