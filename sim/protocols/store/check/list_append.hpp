// Transactions that append to lists and read them, judged by their dependencies (Adya, 1999), which
// the reads reveal (Kingsbury and Alvaro, "Elle", 2020): a list tells in which order it was
// written.
//
// It takes about linear time, and looks at no revision. What it finds is wrong; it may miss what
// no read shows, and says nothing of conditions.
#pragma once

#include <span>

#include "sim/protocols/store/check/findings.hpp"
#include "sim/protocols/store/check/journal.hpp"

namespace lockstep::sim::store {

// Rules: list anomaly (an element that is made up, doubled, aborted or intermediate; lists that
// part; a transaction that misses its own append) and dependency cycle (ww, wr, rw, real time).
// REQUIRES: transactions, in the order in which they were sent. Each append is one element that
// no other is, which ends with its only blank; nothing else writes the keys that are read.
void check_list_appends(std::span<const Call* const> calls, Findings& findings);

}  // namespace lockstep::sim::store
