#include "core/agenda/rule.hpp"

#include <algorithm>

namespace lockstep::agenda {
namespace {

// Whether an ascending list selects the 1-based position among `count`. An empty list selects all.
bool selects(const std::vector<std::int64_t>& list, std::int64_t position, std::int64_t count) {
  return list.empty() || std::binary_search(list.begin(), list.end(), position) ||
         std::binary_search(list.begin(), list.end(), position - count - 1);
}

}  // namespace

std::string_view flaw_in(const Rule& rule) {
  const auto any = [](const auto& all, const auto& is_so) {
    return std::any_of(all.begin(), all.end(), is_so);
  };
  if (rule.interval == 0) return "INTERVAL is 1 or more";
  if (rule.count != 0 && rule.until) return "a rule has COUNT or UNTIL, and not both";
  if (rule.until && !is_in_calendar(*rule.until)) return "UNTIL lies in the years 1900 to 2199";
  if (rule.week_start > 6 || any(rule.days, [](ByDay one) { return one.weekday > 6; }))
    return "weekdays are MO to SU";
  if (any(rule.days, [](ByDay one) { return one.nth < -53 || one.nth > 53; }))
    return "the number before a day of BYDAY is from -53 to 53";
  if (rule.frequency < Frequency::monthly && any(rule.days, [](ByDay one) { return one.nth != 0; }))
    return "BYDAY has numbers only where FREQ is MONTHLY or YEARLY";
  if (rule.frequency == Frequency::weekly && !rule.month_days.empty())
    return "BYMONTHDAY does not go with FREQ=WEEKLY";
  if (any(rule.month_days, [](std::int64_t day) { return day == 0 || day < -31 || day > 31; }))
    return "BYMONTHDAY is from 1 to 31, or from -1 to -31";
  if (any(rule.months, [](std::int64_t month) { return month < 1 || month > 12; }))
    return "BYMONTH is from 1 to 12";
  const auto exceeds = [&](const std::vector<std::int64_t>& list, std::int64_t most) {
    return std::ssize(list) > 2 * most ||
           any(list, [most](std::int64_t one) { return one == 0 || one < -most || one > most; });
  };
  if (exceeds(rule.positions, 366)) return "BYSETPOS is from 1 to 366, or from -1 to -366";
  if (exceeds(rule.year_days, 366)) return "BYYEARDAY is from 1 to 366, or from -1 to -366";
  if (exceeds(rule.weeks, 53)) return "BYWEEKNO is from 1 to 53, or from -1 to -53";
  if (rule.frequency != Frequency::yearly && !(rule.weeks.empty() && rule.year_days.empty()))
    return "BYWEEKNO and BYYEARDAY require FREQ=YEARLY";
  return {};
}

void Pattern::Positions::add(std::int64_t position) {
  (position < 0 ? back : front) |= std::uint64_t{1} << (position < 0 ? -position : position);
}

bool Pattern::Positions::has(std::int64_t from_front, std::int64_t from_back) const {
  return ((front | front >> from_front | back >> from_back) & 1) != 0;
}

// What the rule does not say is as on its first day: also the month of a yearly BYMONTHDAY.
Pattern::Pattern(const Rule& rule, Day first)
    : positions_(rule.positions),
      weeks_(rule.weeks),
      year_days_(rule.year_days),
      frequency_(rule.frequency),
      interval_(rule.interval),
      week_start_(rule.week_start),
      first_(first),
      first_period_(period_of(first, date_of(first))),
      counts_in_year_(frequency_ == Frequency::yearly && rule.months.empty() &&
                      rule.month_days.empty() && !rule.days.empty()) {
  for (auto* list : {&positions_, &weeks_, &year_days_}) std::sort(list->begin(), list->end());
  const bool spans_year = !weeks_.empty() || !year_days_.empty();
  const bool says_days = !rule.days.empty() || !rule.month_days.empty() || spans_year;
  const bool keeps_weekday = frequency_ == Frequency::weekly ||
                             (!weeks_.empty() && year_days_.empty() && rule.month_days.empty());
  for (const std::int64_t month : rule.months) months_.add(month);
  if (rule.months.empty())
    months_.add(frequency_ == Frequency::yearly && !counts_in_year_ && !spans_year
                    ? date_of(first).month
                    : 0);
  for (const std::int64_t day : rule.month_days) month_days_.add(day);
  if (rule.month_days.empty())
    month_days_.add(frequency_ >= Frequency::monthly && !says_days ? date_of(first).day : 0);
  for (const ByDay day : rule.days) weekdays_.at(day.weekday).add(day.nth);
  for (Weekday day = 0; rule.days.empty() && day < 7; ++day) {
    if (!keeps_weekday || day == weekday_of(first)) weekdays_.at(day).add(0);
  }
}

std::int64_t Pattern::period_of(Day day, Date date) const {
  switch (frequency_) {
    case Frequency::daily: return day;
    case Frequency::weekly: return floor_of(day + 3 - week_start_, 7);
    case Frequency::monthly: return date.year * 12 + date.month;
    case Frequency::yearly: break;
  }
  return weeks_.empty() ? date.year : date_of(middle_of_week(day)).year;
}

Day Pattern::middle_of_week(Day day) const {
  return day - (weekday_of(day) + 7 - week_start_) % 7 + 3;
}

bool Pattern::has_place_in_year(Day day, Date date) const {
  if (weeks_.empty() && year_days_.empty()) return true;
  const auto new_year = [](std::int64_t year) { return day_of({year, 1, 1}); };
  const Day begin = new_year(date.year), middle = middle_of_week(day);
  const std::int64_t year = date_of(middle).year, week = (middle - new_year(year)) / 7 + 1;
  return selects(year_days_, day - begin + 1, new_year(date.year + 1) - begin) &&
         selects(weeks_, week, week + (new_year(year + 1) - 1 - middle) / 7);
}

bool Pattern::has_position(Day day) const {
  if (period_.empty() || day < period_.front() || day > period_.back()) {
    const std::int64_t period = period_of(day, date_of(day));
    const auto is_inside = [&](Day other) { return period_of(other, date_of(other)) == period; };
    Day other = day;
    while (is_inside(other - 1)) --other;
    for (period_.clear(); is_inside(other); ++other) {
      if (matches(other)) period_.push_back(other);
    }
  }
  const auto position = std::upper_bound(period_.begin(), period_.end(), day) - period_.begin();
  return selects(positions_, position, std::ssize(period_));
}

bool Pattern::has_weekday(Day day, Date date) const {
  const Day begin = day_of({date.year, counts_in_year_ ? 1 : date.month, 1});
  const Day end = day_of({date.year, counts_in_year_ ? 13 : date.month + 1, 1});
  return weekdays_.at(weekday_of(day)).has((day - begin) / 7 + 1, (end - 1 - day) / 7 + 1);
}

bool Pattern::falls_on(Day day) const {
  if (day <= first_) return day == first_;
  return matches(day) && (positions_.empty() || has_position(day));
}

bool Pattern::matches(Day day) const {
  const Positions& weekday = weekdays_.at(weekday_of(day));
  if (weekday.front == 0 && weekday.back == 0) return false;
  const Date date = date_of(day);
  return months_.has(date.month, 0) &&
         month_days_.has(date.day, days_in(date.year, date.month) - date.day + 1) &&
         (period_of(day, date) - first_period_) % interval_ == 0 && has_weekday(day, date) &&
         has_place_in_year(day, date);
}

std::optional<Day> last_counted(const Rule& rule, Day first) {
  if (rule.count == 0) return last_day;
  const Pattern pattern(rule, first);
  std::uint32_t left = rule.count;
  for (Day day = first; day <= std::min(first + most_counted_days, last_day); ++day) {
    if (pattern.falls_on(day) && --left == 0) return day;
  }
  return std::nullopt;
}

}  // namespace lockstep::agenda
