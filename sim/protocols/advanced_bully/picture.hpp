// The facts that picture.js draws: a node's score, lease, bans and prediction.
#pragma once

#include "core/advanced_bully/advanced_bully.hpp"
#include "sim/world/trace/facts.hpp"

namespace lockstep::sim {

void election_picture_facts(Facts& facts, const PicturedStep<advanced_bully::AdvancedBully>& step);

}  // namespace lockstep::sim
