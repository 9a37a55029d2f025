// The commands about events (commands.hpp). Each changes the event, its bookings and the calendars
// of all who have it, or nothing.
#pragma once

#include "core/agenda/desk.hpp"

namespace lockstep::agenda {

Outcome perform(Desk& desk, const Save& wish);
Outcome perform(Desk& desk, const Cancel& wish);
Outcome perform(Desk& desk, const Reply& wish);
Outcome perform(Desk& desk, const Renew& wish);
Outcome perform(Desk& desk, const Forget& wish);
Outcome perform(Desk& desk, const Respond& wish);
Outcome perform(Desk& desk, const Split& wish);

// As it would be saved, without guests; or why not.
[[nodiscard]] std::variant<Event, Refusal> event_of(const Plan& plan);

}  // namespace lockstep::agenda
