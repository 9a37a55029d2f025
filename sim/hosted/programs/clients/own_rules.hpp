// Says which of a client program's own rules a run has exercised.
#pragma once

#include <map>
#include <string>

#include "sim/hosted/programs/clients/carrier.hpp"
#include "sim/hosted/programs/clients/success_count.hpp"
#include "sim/world/check_list.hpp"

namespace lockstep::sim::programs {

// A rule is not listed if the workload has none of the operations that exercise it.
void list_exercised_rules(const ClientContext& context,
                          const std::map<std::string, SuccessCount>& by_verb, CheckList& checks);

}  // namespace lockstep::sim::programs
