// Decides how much a search has shown if it finished without a violation.
#pragma once

#include "sim/search/explore/explore.hpp"

namespace lockstep::sim::explore {

// Sets Report::undecided if the search judged nothing, and Report::caveats otherwise.
void qualify_verdict(const Scenario& scenario, Report& report);
// Fills Report::checks. qualify_verdict() does that itself.
void list_checks(const Scenario& scenario, Report& report);

}  // namespace lockstep::sim::explore
