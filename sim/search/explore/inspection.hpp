// Inspects a C++ protocol while a search runs its code. The Python library has its own inspection.
#pragma once

#include <functional>
#include <string_view>

#include "sim/search/explore/start.hpp"

namespace lockstep::sim::explore {

// Runs `call`, and throws ScenarioError if it changed a static variable or used the system's clock
// or randomness. `subject` names the code in that message.
void run_inspected(const Scenario& scenario, std::string_view subject,
                   const std::function<void()>& call);

}  // namespace lockstep::sim::explore
