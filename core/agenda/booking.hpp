// Rooms: the check for a conflict and the booking are one step, so that no room is sold twice.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "core/agenda/desk.hpp"

namespace lockstep::agenda {

// An event that recurs holds its room from so long ago, and for so long from its start or from now.
inline constexpr Seconds held_behind = 31 * one_day, held_ahead = 731 * one_day;
inline constexpr std::size_t most_weeks = 256;      // in which one event has bookings
inline constexpr std::size_t most_bookings = 1024;  // of a room in a week

// The weeks in which it would be booked, ascending. REQUIRES, here and below: is_sound(event).
[[nodiscard]] std::vector<std::int64_t> weeks_for(const Event& event, Moment now);

void give_room_back(Desk& desk, const std::string& id, const Event& event);
// Sets the event's hold. A collision is a refusal, or with `reports` an instance that lacks the
// room. REQUIRES: it has no bookings.
[[nodiscard]] std::optional<Refusal> book_room(Desk& desk, const std::string& id, Event& event,
                                               bool reports);

// As above, but a collision is only reported if `before` has the same occurrence in the same room.
[[nodiscard]] std::optional<Refusal> rebook_room(Desk& desk, const std::string& id, Event& event,
                                                 const Event& before);
// The keys of the weeks in which it would be booked, in all of its rooms.
[[nodiscard]] std::vector<std::string> week_keys_for(const Event& event, Moment now);

}  // namespace lockstep::agenda
