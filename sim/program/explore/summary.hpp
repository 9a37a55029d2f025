// The result of a search, as JSON and as text.
#pragma once

#include "sim/scenario/document.hpp"
#include "sim/search/explore/explore.hpp"

namespace lockstep::sim {

// Also writes a scenario file for each finding, into a new folder below `out`.
[[nodiscard]] Json summarise_search(const Scenario& scenario, const explore::Report& report,
                                    const std::string& out);
// REQUIRES: the summary has gained the key "seconds".
void print_search(const Json& summary);

}  // namespace lockstep::sim
