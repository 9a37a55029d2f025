// The facts that picture.js draws: a server's role, the terms of its log and its commit index.
#pragma once

#include "core/kv/replica.hpp"
#include "sim/world/trace/facts.hpp"

namespace lockstep::sim {

void raft_picture_facts(Facts& facts, const PicturedStep<kv::Replica>& step);

}  // namespace lockstep::sim
