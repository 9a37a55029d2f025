#include "core/agenda/instances.hpp"

#include <algorithm>

namespace lockstep::agenda {
namespace {

bool shows_in(Span span, Span window) {
  return span.start < window.end && (span.end > window.start || span.start == window.start);
}

bool is_exception(const Plan& plan, Day day) {
  const auto changed = std::partition_point(plan.changed.begin(), plan.changed.end(),
                                            [day](const Changed& one) { return one.day < day; });
  return (changed != plan.changed.end() && changed->day == day) ||
         std::binary_search(plan.excluded.begin(), plan.excluded.end(), day);
}

Day last_of(const Event& event) {
  const Plan& plan = event.plan;
  if (!plan.rule) return plan.start.day();
  const Moment until = plan.rule->until.value_or(last_day * one_day);
  return std::max(plan.start.day(), std::min(event.last, floor_of(until, one_day) + 1));
}

}  // namespace

Span span_of(const Plan& plan, Wall start, Seconds length) {
  const Moment begin = moment_of(plan.zone, start);
  return {begin, plan.is_all_day ? moment_of(plan.zone, {start.seconds + length}) : begin + length};
}

std::int64_t add_instances(const Event& event, Span window, std::vector<Instance>& found,
                           std::size_t most) {
  const Plan& plan = event.plan;
  const auto add = [&](const Instance& one) {
    if (found.size() < most && shows_in(one.span, window)) found.push_back(one);
  };
  const Day first = plan.start.day();
  if (!plan.rule) {
    add({span_of(plan, plan.start, plan.length), first});
    return 1;
  }
  for (const Changed& one : plan.changed)
    add({span_of(plan, one.start, one.length), one.day, &one});
  const Pattern pattern(*plan.rule, first);
  const Day from = std::max(first, floor_of(window.start - plan.length, one_day) - 1);
  const Day to = std::min(last_of(event), floor_of(window.end, one_day) + 1);
  Day day = from;
  for (; day <= to && found.size() < most; ++day) {
    if (!pattern.falls_on(day) || is_exception(plan, day)) continue;
    const Span span = span_of(plan, plan.start.on(day), plan.length);
    if (day == first || span.start <= plan.rule->until.value_or(span.start)) add({span, day});
  }
  return day - from + std::ssize(plan.changed);
}

Span reach_of(const Event& event) {
  const Plan& plan = event.plan;
  Span reach{plan.start.seconds, plan.start.on(last_of(event)).seconds + plan.length};
  for (const Changed& one : plan.changed)
    reach = {std::min(reach.start, one.start.seconds),
             std::max(reach.end, one.start.seconds + one.length)};
  return {reach.start - one_day, reach.end + one_day};
}

bool holds_room(const Event& event, const Instance& instance) {
  const Hold& hold = event.hold;
  return !event.plan.room.empty() && hold.span.overlaps(instance.span) &&
         !std::binary_search(hold.lacking.begin(), hold.lacking.end(), instance.day);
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
