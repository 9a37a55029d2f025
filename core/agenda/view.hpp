// What a guest may see of an event. Everything that is shown to a guest is made from this view, so
// no output format has privacy rules of its own.
#pragma once

#include <string>
#include <string_view>

#include "core/agenda/event.hpp"

namespace lockstep::agenda {

// The event reduced to the guest's occurrences. A guest of single occurrences gets no series.
// REQUIRES: the event is sound, and the guest is one of its guests.
[[nodiscard]] Event view_of(const std::string& id, const Event& event, const Guest& guest);
// The first 256 bytes, in whole characters: enough for a notification.
[[nodiscard]] std::string short_title(std::string_view title);
[[nodiscard]] std::string title_for(const Event& event, const Guest& guest);

// Wording::kept, divided into the lines for everyone and those about one person's alarms.
struct KeptLines {
  std::string shared, alarms;
};
[[nodiscard]] KeptLines divide_kept(std::string_view kept);

}  // namespace lockstep::agenda
