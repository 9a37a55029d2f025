#include "core/agenda/booking.hpp"

#include <algorithm>
#include <functional>
#include <map>
#include <set>

#include "core/agenda/instances.hpp"
#include "core/agenda/occurrences.hpp"

namespace lockstep::agenda {
namespace {

// In whole weeks, so that most renewals change nothing.
Span span_held(const Event& event, Moment now) {
  const Plan& plan = event.plan;
  if (!recurs(plan)) return span_of(plan, plan.start, plan.length);
  const Span reach = reach_of(event);
  const Moment today = week_of(now) * one_week;
  if (reach.end <= today - held_behind) return {};
  return {std::max(reach.start, today - held_behind),
          std::min(reach.end, std::max(plan.start.seconds, today) + held_ahead)};
}

std::vector<Instance> instances_held(const Event& event, Moment now) {
  std::vector<Instance> found;
  const Span span = span_held(event, now);
  if (span == Span{} || rooms_in(event.plan).empty()) return found;
  add_instances(event, span, found);
  for (const Changed& one : event.plan.changed) {
    if (one.room && span_of(event.plan, one).start >= span.end)
      found.push_back({span_of(event.plan, one), one.day, &one});
  }
  std::erase_if(found, [&](const Instance& one) {
    const Details details(event.plan, one.changed);
    return details.room.empty() || details.is_cancelled;
  });
  return found;
}

void each_week(Span span, const auto& visit) {
  for (std::int64_t week = week_of(span.start); week <= week_of(span.end - 1); ++week) visit(week);
}

using RoomWeek = std::pair<std::string, std::int64_t>;
using Weeks = std::map<RoomWeek, Week>;

Weeks empty_weeks(const Plan& plan, const std::vector<Instance>& instances) {
  Weeks weeks;
  for (const Instance& one : instances) {
    const std::string& room = Details(plan, one.changed).room;
    each_week(one.span, [&](std::int64_t number) { weeks.try_emplace({room, number}); });
  }
  return weeks;
}

// A room has bookings only while it exists. Reading its feed each time would make all bookings of
// the room wait for one another.
std::optional<Refusal> read_weeks(Desk& desk, const std::vector<std::string>& rooms, Weeks& weeks) {
  std::set<std::string> unproven(rooms.begin(), rooms.end());
  for (auto& [place, week] : weeks) {
    week = desk.get<Week>(week_key(place.first, place.second)).value_or(Week{});
    if (!week.bookings.empty()) unproven.erase(place.first);
  }
  std::optional<Refusal> refusal;
  for (const std::string& room : unproven) {
    const Feed feed = desk.get<Feed>(feed_key(room)).value_or(Feed{});
    if (!feed.is_room || feed.is_closed) refusal = {Why::no_room, room};
  }
  return refusal;
}

std::optional<Refusal> book(Desk& desk, const std::string& id, Event& event,
                            const std::function<bool(const Instance&)>& may_lack_room) {
  Hold& hold = event.hold = {};
  const std::vector<std::string> rooms = rooms_in(event.plan);
  if (rooms.empty()) return std::nullopt;
  const std::vector<Instance> instances = instances_held(event, desk.now());
  Weeks weeks = empty_weeks(event.plan, instances);
  if (weeks.size() > most_weeks)
    return Refusal{Why::too_many, "an event has its room in 256 weeks at most"};
  if (auto no = read_weeks(desk, rooms, weeks)) return no;

  hold.span = span_held(event, desk.now());
  Weeks booked;
  for (const Instance& one : instances) {
    const std::string& room = Details(event.plan, one.changed).room;
    std::optional<Span> taken;
    each_week(one.span, [&](std::int64_t number) {
      for (const Booking& other : weeks[{room, number}].bookings) {
        if (other.span.overlaps(one.span)) taken = other.span;
      }
    });
    if (taken && !may_lack_room(one)) return Refusal{Why::room_taken, room, *taken};
    if (taken) {
      hold.lacking.push_back(one.day);
      continue;
    }
    each_week(one.span, [&](std::int64_t number) {
      const RoomWeek place{room, number};
      booked.try_emplace(place, weeks[place]).first->second.bookings.push_back({one.span, id});
    });
  }
  std::sort(hold.lacking.begin(), hold.lacking.end());
  for (const auto& [place, week] : booked) {
    if (week.bookings.size() > most_bookings)
      return Refusal{Why::too_many, "a room has 1024 bookings in a week at most"};
    if (place.first == event.plan.room)
      hold.weeks.push_back(place.second);
    else
      hold.other_weeks.push_back(place);
    desk.put(week_key(place.first, place.second), week);
  }
  return std::nullopt;
}

}  // namespace

std::vector<std::int64_t> weeks_for(const Event& event, Moment now) {
  std::vector<std::int64_t> weeks;
  for (const auto& one : empty_weeks(event.plan, instances_held(event, now)))
    weeks.push_back(one.first.second);
  sort_unique(weeks);
  return weeks;
}

std::vector<std::string> week_keys_for(const Event& event, Moment now) {
  std::vector<std::string> keys;
  for (const auto& one : empty_weeks(event.plan, instances_held(event, now)))
    keys.push_back(week_key(one.first.first, one.first.second));
  return keys;
}

void give_room_back(Desk& desk, const std::string& id, const Event& event) {
  const auto release = [&](const std::string& key) {
    Week week = desk.get<Week>(key).value_or(Week{});
    std::erase_if(week.bookings, [&](const Booking& one) { return one.event == id; });
    week.bookings.empty() ? desk.erase(key) : desk.put(key, week);
  };
  for (const std::int64_t number : event.hold.weeks) release(week_key(event.plan.room, number));
  for (const auto& [room, number] : event.hold.other_weeks) release(week_key(room, number));
}

std::optional<Refusal> book_room(Desk& desk, const std::string& id, Event& event, bool reports) {
  return book(desk, id, event, [reports](const Instance& /*any*/) { return reports; });
}

std::optional<Refusal> rebook_room(Desk& desk, const std::string& id, Event& event,
                                   const Event& before) {
  const Occurrences known(before);
  return book(desk, id, event, [&](const Instance& one) {
    const Details was(before.plan, find_day(before.plan.changed, one.day));
    return known.has(one.day) && !was.is_cancelled &&
           was.room == Details(event.plan, one.changed).room &&
           is_at_same_time(before.plan, event.plan, one.day);
  });
}

}  // namespace lockstep::agenda
