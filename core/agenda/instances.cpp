#include "core/agenda/instances.hpp"

#include <algorithm>

#include "core/agenda/occurrences.hpp"

namespace lockstep::agenda {
namespace {

bool shows_in(Span span, Span window) {
  return span.start < window.end && (span.end > window.start || span.start == window.start);
}

bool is_exception(const Plan& plan, Day day) {
  return find_day(plan.changed, day) != nullptr || is_in(plan.excluded, day);
}

Day last_of(const Event& event) {
  const Plan& plan = event.plan;
  if (!plan.rule) return plan.start.day();
  const Moment until = plan.rule->until.value_or(last_day * one_day);
  return std::max(plan.start.day(), std::min(event.last, floor_of(until, one_day) + 1));
}

Span span_in(const Zone& zone, Wall start, Seconds length, bool is_all_day) {
  const Moment begin = moment_of(zone, start);
  return {begin, is_all_day ? moment_of(zone, {start.seconds + length}) : begin + length};
}

}  // namespace

Span span_of(const Plan& plan, Wall start, Seconds length) {
  return span_in(plan.zone, start, length, plan.is_all_day);
}

Span span_of(const Plan& plan, const Changed& changed) {
  return span_in(plan.zone, changed.start, changed.length, Details(plan, &changed).is_all_day);
}

std::int64_t add_instances(const Event& event, Span window, std::vector<Instance>& found,
                           std::size_t most) {
  const Plan& plan = event.plan;
  const auto add = [&](const Instance& one) {
    if (found.size() < most && shows_in(one.span, window)) found.push_back(one);
  };
  const Day first = plan.start.day();
  for (const Changed& one : plan.changed) add({span_of(plan, one), one.day, &one});
  for (const Day id : plan.added) {
    if (!is_exception(plan, id)) add({span_of(plan, original_start(plan, id), plan.length), id});
  }
  const auto is_done = [&](Day day) { return is_exception(plan, day) || is_in(plan.added, day); };
  const std::int64_t listed = std::ssize(plan.changed) + std::ssize(plan.added);
  if (!plan.rule) {
    if (!plan.lacks_series && !is_done(first)) add({span_of(plan, plan.start, plan.length), first});
    return 1 + listed;
  }
  const Pattern pattern(*plan.rule, first);
  const Day from = std::max(first, floor_of(window.start - plan.length, one_day) - 1);
  const Day to = std::min(last_of(event), floor_of(window.end, one_day) + 1);
  Day day = from;
  for (; day <= to && found.size() < most; ++day) {
    if (!pattern.falls_on(day) || is_done(day)) continue;
    const Span span = span_of(plan, plan.start.on(day), plan.length);
    if (day == first || span.start <= plan.rule->until.value_or(span.start)) add({span, day});
  }
  return day - from + listed;
}

Span reach_of(const Event& event) {
  const Plan& plan = event.plan;
  Span reach{plan.start.seconds, plan.start.on(last_of(event)).seconds + plan.length};
  for (const Changed& one : plan.changed)
    reach = {std::min(reach.start, one.start.seconds),
             std::max(reach.end, one.start.seconds + one.length)};
  for (const Day id : plan.added) {
    const Seconds start = original_start(plan, id).seconds;
    reach = {std::min(reach.start, start), std::max(reach.end, start + plan.length)};
  }
  return {reach.start - one_day, reach.end + one_day};
}

bool holds_room(const Event& event, const Instance& instance) {
  const Hold& hold = event.hold;
  const Details details(event.plan, instance.changed);
  // An occurrence with a room of its own is booked at once, however far ahead it is.
  const bool is_ahead = instance.changed != nullptr && instance.changed->room &&
                        hold.span != Span{} && instance.span.start >= hold.span.end;
  return !details.room.empty() && !details.is_cancelled &&
         (hold.span.overlaps(instance.span) || is_ahead) && !is_in(hold.lacking, instance.day);
}

std::vector<Span> merged(std::vector<Span> spans) {
  std::sort(spans.begin(), spans.end());
  std::vector<Span> whole;
  for (const Span span : spans) {
    if (!whole.empty() && span.start <= whole.back().end)
      whole.back().end = std::max(whole.back().end, span.end);
    else if (span.start < span.end)
      whole.push_back(span);
  }
  return whole;
}

}  // namespace lockstep::agenda
