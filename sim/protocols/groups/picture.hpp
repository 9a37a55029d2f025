// The facts that picture.js draws: a node's replicas and its copy of the shard map.
#pragma once

#include "sim/protocols/groups/member.hpp"
#include "sim/world/trace/facts.hpp"

namespace lockstep::sim {

void groups_picture_facts(Facts& facts, const PicturedStep<sharded::Member>& step);

}  // namespace lockstep::sim
