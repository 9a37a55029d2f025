#include "core/agenda/event.hpp"

#include <algorithm>
#include <functional>
#include <utility>

namespace lockstep::agenda {
namespace {

bool is_day(Day day) { return first_day <= day && day <= last_day; }

std::string_view flaw_in_time(const Plan& plan, Wall start, Seconds length) {
  if (!is_in_calendar(start.seconds)) return "an event starts in the years 1900 to 2199";
  if (length < 0) return "an event does not end before it starts";
  if (length > longest_event) return "an event lasts ten years at most";
  if (plan.rule && length > longest_recurring) return "an event that recurs lasts a year at most";
  if (plan.is_all_day && (start.time() != 0 || length == 0 || length % one_day != 0))
    return "an event of all day has whole days";
  if (!plan.room.empty() && (length == 0 || length > longest_booking))
    return "a room is booked for more than no time, and for 31 days at most";
  return {};
}

bool is_excluded(const Plan& plan, Day day) {
  return std::binary_search(plan.excluded.begin(), plan.excluded.end(), day);
}

// Of the instance of that day.
std::pair<Wall, Seconds> time_on(const Plan& plan, Day day) {
  const auto found = std::partition_point(plan.changed.begin(), plan.changed.end(),
                                          [day](const Changed& one) { return one.day < day; });
  if (found != plan.changed.end() && found->day == day) return {found->start, found->length};
  return {plan.start.on(day), plan.length};
}

}  // namespace

const Guest* Event::guest(std::string_view person) const {
  const auto found = std::partition_point(guests.begin(), guests.end(),
                                          [&](const Guest& one) { return one.person < person; });
  return found != guests.end() && found->person == person ? &*found : nullptr;
}

std::string_view flaw_in(const Plan& plan) {
  if (!is_sound(plan.zone)) return "the rules of its time zone are not sound";
  if (const auto flaw = flaw_in_time(plan, plan.start, plan.length); !flaw.empty()) return flaw;
  if (const auto flaw = plan.rule ? flaw_in(*plan.rule) : ""; !flaw.empty()) return flaw;
  if (!plan.rule && !(plan.excluded.empty() && plan.changed.empty()))
    return "only an event that recurs has excluded or changed instances";
  const auto& days = plan.excluded;
  if (std::adjacent_find(days.begin(), days.end(), std::greater_equal()) != days.end() ||
      !std::all_of(days.begin(), days.end(), is_day))
    return "excluded days ascend, in the years 1900 to 2199";
  Day before = first_day - 1;
  for (const Changed& one : plan.changed) {
    if (one.day <= std::exchange(before, one.day) || !is_day(one.day) || is_excluded(plan, one.day))
      return "an instance is changed once, and is not excluded then";
    if (const auto flaw = flaw_in_time(plan, one.start, one.length); !flaw.empty()) return flaw;
  }
  return {};
}

bool is_sound(const Event& event) {
  const auto falls = [](const Guest& a, const Guest& b) { return a.person >= b.person; };
  return flaw_in(event.plan).empty() && is_day(event.last) &&
         std::adjacent_find(event.guests.begin(), event.guests.end(), falls) == event.guests.end();
}

bool moves(const Plan& before, const Plan& after) {
  const auto is_elsewhere = [&](const Changed& one) {
    return !is_excluded(after, one.day) && time_on(before, one.day) != time_on(after, one.day);
  };
  return before.zone.label != after.zone.label || before.start != after.start ||
         before.length != after.length || before.is_all_day != after.is_all_day ||
         before.rule != after.rule ||
         !std::includes(after.excluded.begin(), after.excluded.end(), before.excluded.begin(),
                        before.excluded.end()) ||
         std::any_of(before.changed.begin(), before.changed.end(), is_elsewhere) ||
         std::any_of(after.changed.begin(), after.changed.end(), is_elsewhere);
}

void put_in(Plan& plan, const Zone& zone) {
  Wall earliest = plan.start;
  for (const Changed& one : plan.changed) earliest = std::min(earliest, one.start);
  plan.zone = since(zone, earliest.seconds - 2 * one_day);
}

}  // namespace lockstep::agenda
