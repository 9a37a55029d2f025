// Event: the one record of a meeting, with everybody's answers. Calendars point to it, so there are
// no copies that could disagree.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/agenda/rule.hpp"
#include "core/agenda/zone.hpp"

namespace lockstep::agenda {

// How a client wrote an iCalendar property that the agenda interprets, so that it can be returned.
struct Spelling {
  std::string property;         // "SUMMARY", or the name of a person or room for its ATTENDEE line
  std::string parameters = {};  // ";LANGUAGE=de"
  std::string value = {};       // empty: the usual form
  static constexpr std::string_view name = "spelling";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("property", self.property);
    visit("parameters", self.parameters);
    visit("value", self.value);
  }
  friend bool operator==(const Spelling&, const Spelling&) = default;
};

// What people write of an event, or of one instance.
struct Wording {
  std::string title = {};
  std::string description = {};
  std::string location = {};
  std::string kept =
      {};  // lines of iCalendar that mean nothing here, as alarms: they are handed back
  // Extension fields (encoding.hpp).
  std::vector<Spelling> spellings = {};        // ascending by property
  std::optional<std::uint64_t> sequence = {};  // the SEQUENCE, if a client has given one
  static constexpr std::string_view name = "wording";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("title", self.title);
    visit("description", self.description);
    visit("location", self.location);
    visit("kept", self.kept);
  }
  friend bool operator==(const Wording&, const Wording&) = default;
};

// An instance that differs from the others. A rule falls on a day once at most, so that day names
// it. See id_of() in occurrences.hpp for added dates.
struct Changed {
  Day day = 0;
  Wall start;
  Seconds length = 0;
  Wording wording = {};
  // Extension fields (encoding.hpp). An absent value is inherited from the series.
  std::optional<std::string> room = {};
  std::optional<bool> is_all_day = {}, leaves_free = {}, is_cancelled = {};
  std::vector<std::string> invited = {}, uninvited = {};  // relative to the series; ascending
  static constexpr std::string_view name = "changed";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("day", self.day);
    visit("start", self.start);
    visit("length", self.length);
    visit("wording", self.wording);
  }
  friend bool operator==(const Changed&, const Changed&) = default;
};

// What its organizer says of an event. Times and days are of its zone.
struct Plan {
  std::string uid = {};  // iCalendar's
  Wording wording = {};
  Zone zone = {};
  Wall start = {};
  Seconds length = 0;  // exactly; in whole days of the wall clock where it is all day
  bool is_all_day = false;
  bool leaves_free = false;  // people are not busy for it
  std::optional<Rule> rule = {};
  std::vector<Day> excluded = {};     // ascending
  std::vector<Changed> changed = {};  // by their days, ascending; none is excluded
  std::string room = {};
  // Extension fields (encoding.hpp).
  std::vector<Day> added = {};  // occurrences beside those of the rule (RDATE); ascending
  bool lacks_series = false;    // only the changed occurrences exist
  bool is_cancelled = false;
  bool is_floating = false;  // iCalendar times are written without a zone
  static constexpr std::string_view name = "plan";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("uid", self.uid);
    visit("wording", self.wording);
    visit("zone", self.zone);
    visit("start", self.start);
    visit("length", self.length);
    visit("is_all_day", self.is_all_day);
    visit("leaves_free", self.leaves_free);
    visit("rule", self.rule);
    visit("excluded", self.excluded);
    visit("changed", self.changed);
    visit("room", self.room);
  }
  friend bool operator==(const Plan&, const Plan&) = default;
};

enum class Answer : std::uint8_t { open, accepted, declined, tentative };
constexpr std::string_view name_of(Answer one) {
  constexpr std::array names{"open", "accepted", "declined", "tentative"};
  return names.at(static_cast<std::size_t>(one));
}
constexpr std::size_t enumerator_count(Answer /*any*/) { return 4; }

// A guest's answer to one occurrence.
struct Response {
  Day day = 0;
  Answer answer = Answer::open;
  bool has_left = false;  // the guest has deleted the occurrence from their calendar
  static constexpr std::string_view name = "response";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("day", self.day);
    visit("answer", self.answer);
    visit("has_left", self.has_left);
  }
  friend bool operator==(const Response&, const Response&) = default;
};

struct Guest {
  std::string person;
  Answer answer = Answer::open;
  std::string team = {};    // through which it was invited
  bool is_ordered = false;  // by a superior: it has accepted whenever answers begin anew
  bool has_left = false;    // it has taken the event off its calendar
  // Extension fields (encoding.hpp).
  bool is_occasional = false;            // invited to single occurrences, and not to the series
  std::vector<Response> responses = {};  // exceptions to `answer`, ascending by day
  std::optional<Wall> left_from = {};    // the guest has deleted the occurrences from here on
  std::string alarms = {};               // the guest's own, as iCalendar lines
  bool has_other_uid = false;            // the UID was in use in the guest's calendar
  static constexpr std::string_view name = "guest";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("person", self.person);
    visit("answer", self.answer);
    visit("team", self.team);
    visit("is_ordered", self.is_ordered);
    visit("has_left", self.has_left);
  }
  friend bool operator==(const Guest&, const Guest&) = default;
};

// For which instances the room is held: those that touch `span`, but for `lacking`.
struct Hold {
  Span span = {};
  std::vector<std::int64_t> weeks = {};  // of the room, with a booking; ascending
  std::vector<Day> lacking = {};         // collisions that were reported; ascending
  // Extension fields (encoding.hpp).
  std::vector<std::pair<std::string, std::int64_t>> other_weeks = {};  // in other rooms
  static constexpr std::string_view name = "hold";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("span", self.span);
    visit("weeks", self.weeks);
    visit("lacking", self.lacking);
  }
  friend bool operator==(const Hold&, const Hold&) = default;
};

struct Event {
  Plan plan;
  Day last = last_day;             // no rule falls behind it
  std::vector<Guest> guests = {};  // by their names, ascending; the organizer is none
  std::vector<std::string> teams = {};
  Hold hold = {};
  std::uint64_t sequence = 0;  // rises when it moves (RFC 5545, 3.8.7.4)
  std::uint64_t edition = 0;   // rises whenever its organizer changes it
  Moment stamp = 0;            // of the latest change that all who have it were told of
  // Extension fields (encoding.hpp).
  std::uint64_t charged = 0;  // bytes counted towards the organizer's quota
  static constexpr std::string_view name = "event";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("plan", self.plan);
    visit("last", self.last);
    visit("guests", self.guests);
    visit("teams", self.teams);
    visit("hold", self.hold);
    visit("sequence", self.sequence);
    visit("edition", self.edition);
    visit("stamp", self.stamp);
  }
  friend bool operator==(const Event&, const Event&) = default;

  [[nodiscard]] const Guest* guest(std::string_view person) const;
};

inline constexpr std::size_t most_guests = 500, largest_plan = std::size_t{256} * 1024;
inline constexpr std::size_t longest_uid = 1024;
// With more guests their answers are the organizer's news alone, and a guest's calendar lists
// no others: telling all of each answer would take the square of their number.
inline constexpr std::size_t most_guests_told = 32;
inline constexpr Seconds longest_event = 3660 * one_day, longest_recurring = 366 * one_day,
                         longest_booking = 31 * one_day;

// What is wrong with it, as a sentence; empty: nothing.
[[nodiscard]] std::string_view flaw_in(const Plan& plan);
// Of what was read from a store, where an admin may have written anything.
[[nodiscard]] bool is_sound(const Event& event);
// Whether `after` has an instance at a time at which `before` has none, as far as their wording of
// times shows. Other rules of the same zone are no move.
[[nodiscard]] bool moves(const Plan& before, const Plan& after);
// With as much of that zone as it needs.
void put_in(Plan& plan, const Zone& zone);

}  // namespace lockstep::agenda
