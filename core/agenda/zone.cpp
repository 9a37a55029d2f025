#include "core/agenda/zone.hpp"

#include <algorithm>
#include <iterator>

namespace lockstep::agenda {
namespace {

constexpr std::size_t most_shifts = 1024;

bool is_within(Seconds time, Seconds bound) { return -bound < time && time < bound; }

Shift shift_in(const YearlyShift& rule, Seconds before, std::int64_t year) {
  const Day first = day_of({year, rule.month, 1});
  Day day = first + (rule.weekday + 7 - weekday_of(first)) % 7 + Day{7} * (rule.week - 1);
  if (day - first >= days_in(year, rule.month)) day -= 7;
  return {day * one_day + rule.time - before, rule.offset};
}

Seconds yearly_offset_at(const Zone& zone, Moment moment) {
  const auto [first, second] = shifts_in(zone, date_of(floor_of(moment, one_day)).year);
  return first.at <= moment && moment < second.at ? first.offset : second.offset;
}

auto first_after(const std::vector<Shift>& shifts, Moment moment) {
  return std::partition_point(shifts.begin(), shifts.end(),
                              [moment](const Shift& one) { return one.at <= moment; });
}

// Whether the yearly shifts say the same from the last shift but one on.
bool repeats_yearly(const Zone& zone) {
  if (zone.yearly.empty() || zone.shifts.size() < 2) return false;
  const Shift last = zone.shifts.back(), before = zone.shifts[zone.shifts.size() - 2];
  return last.at - before.at < 330 * one_day &&
         yearly_offset_at(zone, before.at) == before.offset &&
         yearly_offset_at(zone, last.at - 1) == before.offset &&
         yearly_offset_at(zone, last.at) == last.offset;
}

}  // namespace

bool is_sound(const Zone& zone) {
  const auto is_shift = [](const Shift& one) {
    return is_in_calendar(one.at) && is_within(one.offset, one_day);
  };
  const auto is_yearly = [](const YearlyShift& one) {
    return one.month - 1 < 12 && one.week - 1 < 5 && one.weekday < 7 &&
           is_within(one.time, one_week) && is_within(one.offset, one_day);
  };
  const auto falls = [](const Shift& a, const Shift& b) { return a.at >= b.at; };
  return !zone.label.empty() && is_within(zone.offset, one_day) &&
         zone.shifts.size() <= most_shifts && (zone.yearly.empty() || zone.yearly.size() == 2) &&
         std::all_of(zone.shifts.begin(), zone.shifts.end(), is_shift) &&
         std::adjacent_find(zone.shifts.begin(), zone.shifts.end(), falls) == zone.shifts.end() &&
         std::all_of(zone.yearly.begin(), zone.yearly.end(), is_yearly);
}

std::pair<Shift, Shift> shifts_in(const Zone& zone, std::int64_t year) {
  const Shift one = shift_in(zone.yearly[0], zone.yearly[1].offset, year);
  const Shift other = shift_in(zone.yearly[1], zone.yearly[0].offset, year);
  return one.at < other.at ? std::pair(one, other) : std::pair(other, one);
}

Seconds offset_at(const Zone& zone, Moment moment) {
  const auto next = first_after(zone.shifts, moment);
  if (next == zone.shifts.end() && !zone.yearly.empty()) return yearly_offset_at(zone, moment);
  return next == zone.shifts.begin() ? zone.offset : std::prev(next)->offset;
}

Moment moment_of(const Zone& zone, Wall wall) {
  const Seconds before = offset_at(zone, wall.seconds - one_day);
  if (offset_at(zone, wall.seconds - before) == before) return wall.seconds - before;
  const Seconds after = offset_at(zone, wall.seconds + one_day);
  return wall.seconds - (offset_at(zone, wall.seconds - after) == after ? after : before);
}

Zone since(Zone zone, Moment moment) {
  while (repeats_yearly(zone)) zone.shifts.pop_back();
  zone.offset = offset_at(zone, moment);
  zone.shifts.erase(zone.shifts.begin(), first_after(zone.shifts, moment));
  return zone;
}

}  // namespace lockstep::agenda
