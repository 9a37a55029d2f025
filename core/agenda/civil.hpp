// Days, dates and the two kinds of time: instants, and what a clock on the wall shows. A Zone
// (zone.hpp) is the only way from one to the other. The calendar is Gregory's, without leap
// seconds.
#pragma once

#include <compare>
#include <cstdint>
#include <string_view>

namespace lockstep::agenda {

using Seconds = std::int64_t;
using Moment = std::int64_t;    // seconds since 1970 began in UTC
using Day = std::int64_t;       // days since then
using Weekday = std::uint32_t;  // Monday is 0

inline constexpr Seconds one_day = 86'400, one_week = 7 * one_day;

// Towards the past, also before 1970. REQUIRES: by > 0.
[[nodiscard]] constexpr std::int64_t floor_of(std::int64_t number, std::int64_t by) {
  return number / by - (number % by < 0 ? 1 : 0);
}

struct Wall {
  Seconds seconds = 0;  // as if it were in UTC
  static constexpr std::string_view name = "wall";
  static constexpr void fields(auto& self, auto&& visit) { visit("seconds", self.seconds); }
  friend bool operator==(const Wall&, const Wall&) = default;
  friend std::strong_ordering operator<=>(const Wall&, const Wall&) = default;

  [[nodiscard]] constexpr Day day() const { return floor_of(seconds, one_day); }
  [[nodiscard]] constexpr Seconds time() const { return seconds - day() * one_day; }
  // The same time on another day.
  [[nodiscard]] constexpr Wall on(Day other) const { return {other * one_day + time()}; }
};

struct Date {
  std::int64_t year = 1970, month = 1, day = 1;
  friend bool operator==(const Date&, const Date&) = default;
};

// Years are counted from March here, so that the leap day is their last. A month may be 13.
// REQUIRES, of both: the year is above 0.
[[nodiscard]] constexpr Day day_of(Date date) {
  const std::int64_t year = date.year - (date.month < 3 ? 1 : 0), month = (date.month + 9) % 12;
  return year * 365 + year / 4 - year / 100 + year / 400 + (153 * month + 2) / 5 + date.day -
         719'469;
}
[[nodiscard]] constexpr Date date_of(Day day) {
  const std::int64_t quarters = 4 * (day + 719'468) + 3;
  const std::int64_t in_century = quarters % 146'097 / 4 * 4 + 3;
  const std::int64_t fifths = in_century % 1461 / 4 * 5 + 2, month = fifths / 153;
  return {quarters / 146'097 * 100 + in_century / 1461 + (month < 10 ? 0 : 1), (month + 2) % 12 + 1,
          fifths % 153 / 5 + 1};
}
[[nodiscard]] constexpr std::int64_t days_in(std::int64_t year, std::int64_t month) {
  return day_of({year, month + 1, 1}) - day_of({year, month, 1});
}
[[nodiscard]] constexpr Weekday weekday_of(Day day) {
  return static_cast<Weekday>(day + 3 - floor_of(day + 3, 7) * 7);
}

// What the agenda has days for: the years 1900 to 2199.
inline constexpr Day first_day = day_of({1900, 1, 1}), last_day = day_of({2199, 12, 31});
[[nodiscard]] constexpr bool is_in_calendar(Seconds time) {
  return first_day * one_day <= time && time < (last_day + 1) * one_day;
}

// From its start up to its end, which is not in it.
struct Span {
  Moment start = 0, end = 0;
  static constexpr std::string_view name = "span";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("start", self.start);
    visit("end", self.end);
  }
  friend bool operator==(const Span&, const Span&) = default;
  friend std::strong_ordering operator<=>(const Span&, const Span&) = default;

  [[nodiscard]] constexpr bool overlaps(Span other) const {
    return start < other.end && other.start < end;
  }
};

}  // namespace lockstep::agenda
