// Reads everything of one VEVENT but its times: texts, status, guests and room.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "node/services/agenda/ical_read.hpp"

namespace lockstep::agenda {

struct Content {
  Wording wording;
  std::string room;
  std::vector<std::string> people;   // ascending, without the sender
  std::optional<Answer> answer;      // the sender's
  std::optional<bool> is_cancelled;  // nothing without a STATUS
  bool leaves_free = false;
};

// In an event of another organizer, attendees are also kept as lines. Throws ApiError.
[[nodiscard]] Content content_in(const Component& event, const Reading& reading, bool is_others);
// For an ATTENDEE or ORGANIZER line. These return "" if there is none.
[[nodiscard]] std::string address_in(const Line& line);
[[nodiscard]] std::string account_in(const Line& line, const Reading& reading);

}  // namespace lockstep::agenda
