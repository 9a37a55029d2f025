// Zone: the rules of a time zone, as data. They travel in the log with each event, so replicas
// whose machines have different tables still compute the same instants.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/agenda/civil.hpp"

namespace lockstep::agenda {

struct Shift {
  Moment at = 0;
  Seconds offset = 0;  // east of UTC, from then on
  static constexpr std::string_view name = "shift";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("at", self.at);
    visit("offset", self.offset);
  }
  friend bool operator==(const Shift&, const Shift&) = default;
};

// A shift on a weekday of a month, every year, as in POSIX's TZ.
struct YearlyShift {
  std::uint32_t month = 1;
  std::uint32_t week = 1;  // 5: the last
  Weekday weekday = 0;
  Seconds time = 0;  // of the wall clock before it; may lie days before or behind that day
  Seconds offset = 0;
  static constexpr std::string_view name = "yearly_shift";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("month", self.month);
    visit("week", self.week);
    visit("weekday", self.weekday);
    visit("time", self.time);
    visit("offset", self.offset);
  }
  friend bool operator==(const YearlyShift&, const YearlyShift&) = default;
};

struct Zone {
  std::string label = "UTC";       // "Europe/Madrid"
  std::string edition = {};        // of the table that it is from, "2026b"; later ones sort higher
  Seconds offset = 0;              // before the first shift
  std::vector<Shift> shifts = {};  // ascending
  std::vector<YearlyShift> yearly = {};  // none or two; from the last shift on, or always
  static constexpr std::string_view name = "zone";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("label", self.label);
    visit("edition", self.edition);
    visit("offset", self.offset);
    visit("shifts", self.shifts);
    visit("yearly", self.yearly);
  }
  friend bool operator==(const Zone&, const Zone&) = default;
};

// The others REQUIRE it, and times of the calendar or near it.
[[nodiscard]] bool is_sound(const Zone& zone);

[[nodiscard]] Seconds offset_at(const Zone& zone, Moment moment);
[[nodiscard]] inline Wall wall_at(const Zone& zone, Moment moment) {
  return {moment + offset_at(zone, moment)};
}
// A time that the clock shows twice is the first one, and one that it skips has the offset from
// before (RFC 5545, 3.3.5).
[[nodiscard]] Moment moment_of(const Zone& zone, Wall wall);
// Its two yearly shifts in that year, in their order. REQUIRES: it has them.
[[nodiscard]] std::pair<Shift, Shift> shifts_in(const Zone& zone, std::int64_t year);

// The same offsets from then on, with the fewest shifts.
[[nodiscard]] Zone since(Zone zone, Moment moment);

}  // namespace lockstep::agenda
