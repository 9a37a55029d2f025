// "values": what several places of a scenario share, each of which says ${name}.
//
// A text that is nothing else becomes the value, whatever that is; in a longer text the value is
// written out. Where a scenario has no "values", ${name} is a text like any other.
#pragma once

#include "sim/scenario/reader.hpp"

namespace lockstep::sim {

// Without "values". The sweep is left as it is: its points get theirs. Refuses unknown names,
// values that name others, and more than 1 MiB of them put in. REQUIRES: it has "values".
[[nodiscard]] Document with_values(const Document& document);

// Refuses a value that is swept or set and that nothing uses: all runs would be alike.
void refuse_idle_values(const Document& document);

}  // namespace lockstep::sim
