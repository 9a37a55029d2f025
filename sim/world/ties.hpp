// Another order for what is due at one instant than the one in which it was planned.
#pragma once

#include <functional>

#include "core/base/random.hpp"
#include "sim/scenario/scenario.hpp"
#include "sim/world/fabric/agenda.hpp"

namespace lockstep::sim {

// Of all that is due next, those that `may_move` exchange their places; the others keep theirs.
// REQUIRES: the agenda is not empty.
void break_ties(Agenda& agenda, Ties ties, Random& random,
                const std::function<bool(Slot)>& may_move);

}  // namespace lockstep::sim
