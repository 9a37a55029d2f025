#include "core/agenda/booking.hpp"

#include <algorithm>
#include <map>
#include <set>

#include "core/agenda/instances.hpp"

namespace lockstep::agenda {
namespace {

// In whole weeks, so that most renewals change nothing.
Span span_held(const Event& event, Moment now) {
  const Plan& plan = event.plan;
  if (!plan.rule) return span_of(plan, plan.start, plan.length);
  const Span reach = reach_of(event);
  const Moment today = week_of(now) * one_week;
  if (reach.end <= today - held_behind) return {};
  return {std::max(reach.start, today - held_behind),
          std::min(reach.end, std::max(plan.start.seconds, today) + held_ahead)};
}

std::vector<Instance> instances_held(const Event& event, Moment now) {
  std::vector<Instance> found;
  const Span span = span_held(event, now);
  if (!event.plan.room.empty() && span != Span{}) add_instances(event, span, found);
  return found;
}

void each_week(Span span, const auto& visit) {
  for (std::int64_t week = week_of(span.start); week <= week_of(span.end - 1); ++week) visit(week);
}

}  // namespace

std::vector<std::int64_t> weeks_for(const Event& event, Moment now) {
  std::set<std::int64_t> weeks;
  for (const Instance& one : instances_held(event, now))
    each_week(one.span, [&](std::int64_t week) { weeks.insert(week); });
  return {weeks.begin(), weeks.end()};
}

void give_room_back(Desk& desk, const std::string& id, const Event& event) {
  for (const std::int64_t number : event.hold.weeks) {
    const std::string key = week_key(event.plan.room, number);
    Week week = desk.get<Week>(key).value_or(Week{});
    std::erase_if(week.bookings, [&](const Booking& one) { return one.event == id; });
    week.bookings.empty() ? desk.erase(key) : desk.put(key, week);
  }
}

std::optional<Refusal> book_room(Desk& desk, const std::string& id, Event& event, bool reports) {
  const std::string& room = event.plan.room;
  Hold& hold = event.hold = {};
  if (room.empty()) return std::nullopt;
  const std::vector<std::int64_t> numbers = weeks_for(event, desk.now());
  if (numbers.size() > most_weeks)
    return Refusal{Why::too_many, "an event has its room in 256 weeks at most"};
  std::map<std::int64_t, Week> weeks;
  // Rooms stay, so a booking shows that this is one. Asking its feed each time would have all its
  // bookings wait for one another.
  bool is_room = false;
  for (const std::int64_t number : numbers) {
    weeks[number] = desk.get<Week>(week_key(room, number)).value_or(Week{});
    is_room = is_room || !weeks[number].bookings.empty();
  }
  if (!is_room && !desk.get<Feed>(feed_key(room)).value_or(Feed{}).is_room)
    return Refusal{Why::no_room, room};

  hold.span = span_held(event, desk.now());
  std::map<std::int64_t, Week> booked;
  for (const Instance& one : instances_held(event, desk.now())) {
    std::optional<Span> taken;
    each_week(one.span, [&](std::int64_t number) {
      for (const Booking& other : weeks[number].bookings) {
        if (other.span.overlaps(one.span)) taken = other.span;
      }
    });
    if (taken && !reports) return Refusal{Why::room_taken, room, *taken};
    if (taken) {
      hold.lacking.push_back(one.day);
      continue;
    }
    each_week(one.span, [&](std::int64_t number) {
      booked.try_emplace(number, weeks[number]).first->second.bookings.push_back({one.span, id});
    });
  }
  std::sort(hold.lacking.begin(), hold.lacking.end());
  for (const auto& [number, week] : booked) {
    if (week.bookings.size() > most_bookings)
      return Refusal{Why::too_many, "a room has 1024 bookings in a week at most"};
    hold.weeks.push_back(number);
    desk.put(week_key(room, number), week);
  }
  return std::nullopt;
}

}  // namespace lockstep::agenda
