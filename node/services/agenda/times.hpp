// Times and rules of recurrence as text. JSON has ISO 8601 with its dashes and colons, and
// iCalendar without. Readers take both, and throw ApiError.
#pragma once

#include <string>
#include <string_view>

#include "core/agenda/event.hpp"

namespace lockstep::agenda {

[[nodiscard]] Moment now();

// "2027-01-04", "2027-01-04T09:30", "20270104T093000Z", "2027-01-04T09:30:00+01:00".
struct Stated {
  Wall wall;  // in UTC where it has an offset
  bool is_date = false, is_utc = false;
};
[[nodiscard]] Stated stated_in(std::string_view text, std::string_view what);
[[nodiscard]] Moment moment_of(const Zone& zone, Stated stated);

[[nodiscard]] std::string day_text(Day day);
[[nodiscard]] std::string wall_text(Wall wall);
[[nodiscard]] std::string moment_text(Moment moment);
// The id of an occurrence: its original day, with the time if that differs from the series.
[[nodiscard]] std::string occurrence_text(Day id);
[[nodiscard]] Day occurrence_in(std::string_view text, const Plan& plan, std::string_view what);
// A day or a time, as iCalendar writes it.
[[nodiscard]] std::string compact(std::string text);

// "PT1H30M", "P2D"
[[nodiscard]] Seconds duration_in(std::string_view text);
// Of an RRULE. Parts that Rule lacks are refused by name. `plan`: its zone and start, and whether
// it is all day.
[[nodiscard]] Rule rule_in(std::string_view text, const Plan& plan);
[[nodiscard]] std::string rule_text(const Rule& rule, const Plan& plan);
[[nodiscard]] std::string_view weekday_text(Weekday weekday);

}  // namespace lockstep::agenda
