// The facts that picture.js draws: a peer's neighbours and files, and the queries that it sees.
#pragma once

#include "sim/protocols/flood/rogue.hpp"
#include "sim/world/trace/facts.hpp"

namespace lockstep::sim {

void flood_picture_facts(Facts& facts, const PicturedStep<Rogue>& step);

}  // namespace lockstep::sim
