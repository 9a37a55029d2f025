// The events of an iCalendar file, as plans. What has no meaning here is kept as it was written;
// what would change the times, and is not supported, is refused by name.
#pragma once

#include <cstddef>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <variant>
#include <vector>

#include "node/services/agenda/api_error.hpp"
#include "node/services/agenda/ical_lines.hpp"
#include "node/services/agenda/zones.hpp"

namespace lockstep::agenda {

struct Attendee {
  std::string account, address;  // either may be empty
};

// All components of one UID.
struct Upload {
  std::string uid;
  std::size_t line = 0;
  std::variant<Plan, ApiError> plan = {};
  std::vector<std::string> people = {};  // the guests of the series who have accounts
  std::optional<Answer> answer = {};     // the sender's own, to the series
  std::map<Day, Answer> answers = {};    // and to changed occurrences
  // The ORGANIZER, if that is not the sender. All attendees are then kept as mere lines.
  std::string other_organizer = {};
  std::string unserved = {};  // a person or room that for this reason would be silently left out
  // By occurrence; those of the series have no day.
  std::map<std::optional<Day>, std::vector<Attendee>> attendees = {};
};

struct Reading {
  Zones& zones;
  const std::string& domain;                         // of the addresses of this agenda's people
  const std::string& person;                         // who sends it
  const std::string& zone;                           // of times that name none
  std::map<std::string, std::string> accounts = {};  // by their other mail addresses
  bool is_extended = true;                           // as Cluster::is_extended
  std::set<std::string> rooms = {};
};

// The mail addresses of other domains that the file names, ascending.
[[nodiscard]] std::vector<std::string> addresses_in(const std::vector<Component>& file,
                                                    const std::string& domain);
// Throws ApiError if the events together are too large.
[[nodiscard]] std::vector<Upload> uploads_in(const std::vector<Component>& file,
                                             const Reading& reading);

}  // namespace lockstep::agenda
