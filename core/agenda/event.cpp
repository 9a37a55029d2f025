#include "core/agenda/event.hpp"

#include <algorithm>
#include <functional>
#include <utility>

#include "core/agenda/mistakes.hpp"
#include "core/agenda/occurrences.hpp"

namespace lockstep::agenda {
namespace {

bool is_day(Day day) { return first_day <= day && day <= last_day; }

std::string_view flaw_in_time(const Plan& plan, const Changed* own) {
  const Details details(plan, own);
  const Wall start = own != nullptr ? own->start : plan.start;
  const Seconds length = own != nullptr ? own->length : plan.length;
  if (!is_in_calendar(start.seconds)) return "an event starts in the years 1900 to 2199";
  if (length < 0) return mistakes::early_end;
  if (length > longest_event) return mistakes::long_event;
  if (plan.rule && length > longest_recurring) return mistakes::long_series;
  if (details.is_all_day && (start.time() != 0 || length == 0 || length % one_day != 0))
    return "an event of all day has whole days";
  if (!details.room.empty() && (length == 0 || length > longest_booking)) return mistakes::booking;
  return {};
}

bool is_excluded(const Plan& plan, Day day) {
  return std::binary_search(plan.excluded.begin(), plan.excluded.end(), day);
}

bool ascends(const auto& items) {
  return std::adjacent_find(items.begin(), items.end(), std::greater_equal()) == items.end();
}

}  // namespace

const Guest* Event::guest(std::string_view person) const {
  const auto found = std::partition_point(guests.begin(), guests.end(),
                                          [&](const Guest& one) { return one.person < person; });
  return found != guests.end() && found->person == person ? &*found : nullptr;
}

std::string_view flaw_in(const Plan& plan) {
  if (!is_sound(plan.zone)) return "the rules of its time zone are not sound";
  if (const auto flaw = flaw_in_time(plan, nullptr); !flaw.empty()) return flaw;
  if (const auto flaw = plan.rule ? flaw_in(*plan.rule) : ""; !flaw.empty()) return flaw;
  if (!recurs(plan) && !(plan.excluded.empty() && plan.changed.empty()))
    return "only an event that recurs has excluded or changed instances";
  const auto is_id = [&](Day id) {
    const std::optional<Wall> time = time_in_id(id);
    return time ? id_of(plan, *time) == id && (plan.lacks_series || !plan.added.empty())
                : is_day(id);
  };
  if (plan.lacks_series && (plan.rule || !plan.added.empty() || plan.changed.empty()))
    return "an event without its series needs a changed occurrence, and cannot have a rule";
  if (!ascends(plan.added) || !std::all_of(plan.added.begin(), plan.added.end(), is_id))
    return "added dates ascend, in the years 1900 to 2199";
  if (!ascends(plan.excluded) || !std::all_of(plan.excluded.begin(), plan.excluded.end(), is_id))
    return "excluded days ascend, in the years 1900 to 2199";
  Day before = first_day - 1;
  for (const Changed& one : plan.changed) {
    if (one.day <= std::exchange(before, one.day) || !is_id(one.day) || is_excluded(plan, one.day))
      return "an instance is changed once, and is not excluded then";
    if (!ascends(one.invited) || !ascends(one.uninvited))
      return "the guests of an occurrence are listed once each, in ascending order";
    if (const auto flaw = flaw_in_time(plan, &one); !flaw.empty()) return flaw;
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
  for (const Day id : plan.added) earliest = std::min(earliest, original_start(plan, id));
  plan.zone = since(zone, earliest.seconds - 2 * one_day);
}

}  // namespace lockstep::agenda
