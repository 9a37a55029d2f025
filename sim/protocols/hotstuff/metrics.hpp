// HotStuff's metrics. They count only the commits of honest replicas.
#pragma once

#include "core/hotstuff/replica.hpp"
#include "sim/hosted/author/lockstep.hpp"

namespace lockstep::hotstuff {
inline namespace built_in {

void add_metrics(Protocol<Replica>& protocol);

}  // namespace built_in
}  // namespace lockstep::hotstuff
