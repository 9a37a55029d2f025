// Rule: on which days an event recurs (RFC 5545, 3.3.10, from daily to yearly).
//
// It is asked of a day whether the rule falls on it, which takes no walk from the first one: the
// work for a window is that of its days, however old the rule is and whether it ever falls.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

#include "core/agenda/civil.hpp"

namespace lockstep::agenda {

enum class Frequency : std::uint8_t { daily, weekly, monthly, yearly };
constexpr std::string_view name_of(Frequency one) {
  constexpr std::array names{"daily", "weekly", "monthly", "yearly"};
  return names.at(static_cast<std::size_t>(one));
}
constexpr std::size_t enumerator_count(Frequency /*any*/) { return 4; }

struct ByDay {
  std::int64_t nth = 0;  // in the month or the year; below 0 from its end; 0: each
  Weekday weekday = 0;
  static constexpr std::string_view name = "by_day";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("nth", self.nth);
    visit("weekday", self.weekday);
  }
  friend bool operator==(const ByDay&, const ByDay&) = default;
};

struct Rule {
  Frequency frequency = Frequency::weekly;
  std::uint32_t interval = 1;
  std::uint32_t count = 0;           // with the first day, which always counts; 0: none
  std::optional<Moment> until = {};  // the latest start
  std::vector<ByDay> days = {};
  std::vector<std::int64_t> month_days = {};  // below 0 from the end
  std::vector<std::int64_t> months = {};
  Weekday week_start = 0;
  // Extension fields (encoding.hpp).
  std::vector<std::int64_t> positions = {};  // BYSETPOS
  std::vector<std::int64_t> weeks = {};      // BYWEEKNO
  std::vector<std::int64_t> year_days = {};  // BYYEARDAY
  static constexpr std::string_view name = "rule";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("frequency", self.frequency);
    visit("interval", self.interval);
    visit("count", self.count);
    visit("until", self.until);
    visit("days", self.days);
    visit("month_days", self.month_days);
    visit("months", self.months);
    visit("week_start", self.week_start);
  }
  friend bool operator==(const Rule&, const Rule&) = default;
};

// What RFC 5545 forbids in it, as a sentence; empty: nothing.
[[nodiscard]] std::string_view flaw_in(const Rule& rule);

// The days of a rule that begins on `first`, whatever its count and its end.
class Pattern {
 public:
  // REQUIRES: no flaw in it.
  Pattern(const Rule& rule, Day first);

  [[nodiscard]] bool falls_on(Day day) const;

 private:
  [[nodiscard]] bool matches(Day day) const;  // ignores BYSETPOS
  [[nodiscard]] bool has_position(Day day) const;
  [[nodiscard]] bool has_place_in_year(Day day, Date date) const;
  // The fourth day of a week decides which year the week belongs to.
  [[nodiscard]] Day middle_of_week(Day day) const;
  [[nodiscard]] std::int64_t period_of(Day day, Date date) const;
  [[nodiscard]] bool has_weekday(Day day, Date date) const;

  // Sets of positions, a bit for each: from the front and from the end. Bit 0 is for "each".
  struct Positions {
    std::uint64_t front = 0, back = 0;
    void add(std::int64_t position);
    [[nodiscard]] bool has(std::int64_t from_front, std::int64_t from_back) const;
  };

  std::vector<std::int64_t> positions_, weeks_, year_days_;  // ascending
  Frequency frequency_;
  std::int64_t interval_;
  Weekday week_start_;
  Day first_;
  std::int64_t first_period_;
  bool counts_in_year_;
  Positions months_, month_days_;
  std::array<Positions, 7> weekdays_;
  mutable std::vector<Day> period_;  // cache: the matching days of the latest period
};

// A count is reached within so many days, or the rule is refused.
inline constexpr std::int64_t most_counted_days = 36'600;
// The day on which its count is reached; last_day without one. Nothing: not within the limit.
[[nodiscard]] std::optional<Day> last_counted(const Rule& rule, Day first);

}  // namespace lockstep::agenda
