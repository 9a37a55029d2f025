// A Zone as iCalendar's VTIMEZONE, and back.
#pragma once

#include <string>

#include "core/agenda/zone.hpp"
#include "node/agenda/ical_lines.hpp"

namespace lockstep::agenda {

// Good from that year on.
void add_zone(std::string& out, const Zone& zone, std::int64_t year);
// For a zone that this machine's table lacks. Where it has rules without an end those hold for all
// years. Throws Trouble.
[[nodiscard]] Zone zone_in(const Component& vtimezone);

}  // namespace lockstep::agenda
