// The facts that picture.js draws: a node's clock and the end of its log.
#pragma once

#include "core/lamport/lamport.hpp"
#include "sim/world/trace/facts.hpp"

namespace lockstep::sim {

void lamport_picture_facts(Facts& facts, const PicturedStep<lamport::Lamport>& step);

}  // namespace lockstep::sim
