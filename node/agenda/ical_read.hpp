// The events of an iCalendar file, as plans. What has no meaning here is kept as it was written;
// what would change the times, and is not supported, is refused by name.
#pragma once

#include <cstddef>
#include <map>
#include <string>
#include <variant>
#include <vector>

#include "node/agenda/ical_lines.hpp"
#include "node/agenda/trouble.hpp"
#include "node/agenda/zones.hpp"

namespace lockstep::agenda {

// All components of one UID.
struct Upload {
  std::string uid;
  std::size_t line = 0;
  std::variant<Plan, Trouble> plan = {};
  std::map<std::string, Answer> people = {};  // of this agenda
  bool is_others = false;  // somebody else organizes it: its attendees are kept as lines, too
};

struct Reading {
  Zones& zones;
  const std::string& domain;  // of the addresses of this agenda's people
  const std::string& person;  // who sends it
  const std::string& zone;    // of times that name none
};

// Throws Trouble where it is no such file.
[[nodiscard]] std::vector<Upload> uploads_in(std::string_view file, const Reading& reading);

}  // namespace lockstep::agenda
