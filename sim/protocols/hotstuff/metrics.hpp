// HotStuff's metrics. They count only the commits of honest replicas.
#pragma once

#include "core/hotstuff/replica.hpp"
#include "sim/author/lockstep.hpp"

namespace lockstep::hotstuff {

void add_metrics(Protocol<Replica>& protocol);

}  // namespace lockstep::hotstuff
