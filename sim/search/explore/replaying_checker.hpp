// Stands in for a checker that has no history() and may not be safe to copy. For each check it
// creates the protocol's checker again and shows it the whole path, which is slow.
#pragma once

#include "sim/search/explore/start.hpp"

namespace lockstep::sim::explore {

[[nodiscard]] std::unique_ptr<Checker> make_replaying_checker(const Scenario& scenario);

}  // namespace lockstep::sim::explore
