// Presents the history of unmodified servers to the judge.
#pragma once

#include <string>
#include <vector>

#include "sim/check/judging/judged_history.hpp"
#include "sim/hosted/programs/clients/history_checks.hpp"

namespace lockstep::sim::programs {

// The models that the workload's operations can be checked for, the default first.
[[nodiscard]] std::vector<std::string> applicable_models(const ClientSettings& client,
                                                         const Workload& workload);

// The models to check. Throws ScenarioError if one of them does not apply to the workload.
[[nodiscard]] std::vector<std::string> models_of_servers(const ClientSettings& client,
                                                         const Scenario& scenario);

// Leaves out the client's own operations.
[[nodiscard]] judging::JudgedHistory judged_history(const ClientContext& context,
                                                    const ClientHistory& history);

}  // namespace lockstep::sim::programs
