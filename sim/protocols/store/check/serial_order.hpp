// Strict serializability by search (Papadimitriou, 1979; Herlihy and Wing, 1990): is there one
// order of transactions and pages that keeps every "answered before sent", and in which a plain
// map gives every answer, with its revisions?
//
// A call without an answer takes effect at any time after it was sent, or never. The revisions
// that the store names only suggest what is tried first. Where the search runs out of steps it is
// undecided, never a pass. Keys do not expire here, and nothing is fenced.
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>

#include "sim/protocols/store/check/findings.hpp"
#include "sim/protocols/store/check/journal.hpp"

namespace lockstep::sim::store {

inline constexpr std::size_t longest_searched = 64;

// Of a longer history what had happened when one more call was sent. Rule: strict serializability.
// REQUIRES: `calls` are in the order in which they were sent, and all that write the keys which
// they touch; a condition names no revision but 0 or one that an earlier of them was told.
void search_serial_order(std::span<const Call* const> calls, std::uint64_t most_steps,
                         Findings& findings);

}  // namespace lockstep::sim::store
