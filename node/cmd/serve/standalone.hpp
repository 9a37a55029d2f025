// A generic node that a person starts. It reads requests from its standard input, one on each line,
// and prints answers and notices.
#pragma once

#include "node/cmd/serve/generic_node.hpp"

namespace lockstep::serve {

// Returns after SIGINT or SIGTERM.
void run_standalone(const sim::Scenario& scenario, const NodeOptions& options,
                    const real::Connect& members, net::Log& log);

}  // namespace lockstep::serve
