// Removes a person or a room. That can touch more keys than one command has, so it takes steps:
// Close stops new references, Withdraw and Resign delete the existing ones, and a last Close frees
// the name. Each step leaves consistent data and can be repeated.
#pragma once

#include "core/agenda/desk.hpp"

namespace lockstep::agenda {

Outcome perform(Desk& desk, const Close& wish);
Outcome perform(Desk& desk, const Withdraw& wish);
Outcome perform(Desk& desk, const Resign& wish);

}  // namespace lockstep::agenda
