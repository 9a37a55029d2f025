#include "core/agenda/series.hpp"

#include <functional>
#include <map>

#include "core/agenda/occurrences.hpp"

namespace lockstep::agenda {
namespace {

void drop_exceptions(Plan& plan, const std::function<bool(Day)>& is_dropped) {
  const bool had_added = !plan.added.empty();
  std::erase_if(plan.added, is_dropped);
  std::erase_if(plan.excluded, is_dropped);
  std::erase_if(plan.changed, [&](const Changed& one) { return is_dropped(one.day); });
  if (had_added && plan.added.empty()) plan.added = {plan.start.day()};  // it remains a series
}

// For a part that has only added and changed occurrences.
void drop_rule(Plan& plan) {
  plan.rule.reset();
  if (plan.lacks_series) return;
  for (const Changed& one : plan.changed) plan.added.push_back(one.day);
  sort_unique(plan.added);
  if (plan.added.empty()) return;
  plan.start = plan.start.on(original_start(plan, plan.added.front()).day());
  if (!is_in(plan.added, plan.start.day())) plan.excluded.push_back(plan.start.day());
  sort_unique(plan.excluded);
}

// Whether the rule selects the day on its own merit, and not only as its first day.
bool selects_day(Rule rule, Day first, Day day) {
  constexpr Day four_centuries = 146'097;  // after which the calendar repeats
  rule.interval = 1;
  return Pattern(rule, first - four_centuries).falls_on(day);
}

bool adapt_rule(Rule& rule, Day from, Day to) {
  if (rule.frequency > Frequency::weekly && selects_day(rule, to, to)) return true;
  if (!selects_day(rule, from, from)) return true;  // the start was not one of its days before
  const Date date = date_of(to);
  const std::int64_t days_left = days_in(date.year, date.month) - date.day;
  const auto rotated = [&](Weekday day) {
    return (day + 7 + weekday_of(to) - weekday_of(from)) % 7;
  };
  const auto renumber = [&](std::int64_t& nth) {
    if (nth != 0) nth = days_left < 7 && (nth < 0 || date.day > 28) ? -1 : (date.day + 6) / 7;
  };
  if (rule.days.size() > 1 && rule.frequency > Frequency::weekly) return false;
  for (ByDay& one : rule.days) {
    one.weekday = rotated(one.weekday);
    renumber(one.nth);
  }
  if (rule.days.size() > 1 && rule.interval > 1) rule.week_start = rotated(rule.week_start);
  if (rule.days.size() == 1 && rule.positions.size() == 1) renumber(rule.positions.front());
  if (rule.month_days.size() == 1)
    rule.month_days = {rule.month_days.front() < 0 ? -days_left - 1 : date.day};
  if (rule.months.size() == 1) rule.months = {date.month};
  return selects_day(rule, to, to);
}

// Maps the exceptions on the n-th day of one rule to the n-th day of the other.
std::map<Day, Day> counterparts(const Plan& before, const Plan& plan) {
  std::vector<Day> wanted = before.excluded;
  for (const Changed& one : before.changed) wanted.push_back(one.day);
  std::erase_if(wanted, [](Day id) { return id > last_day; });
  sort_unique(wanted);
  const Pattern old_days(*before.rule, before.start.day()), new_days(*plan.rule, plan.start.day());
  std::map<Day, Day> found;
  Day to = plan.start.day();
  for (Day from = before.start.day(); !wanted.empty() && from <= wanted.back(); ++from) {
    if (!old_days.falls_on(from)) continue;
    while (to <= last_day && !new_days.falls_on(to)) ++to;
    if (to <= last_day && is_in(wanted, from)) found[from] = to;
    ++to;
  }
  return found;
}

// False if the series merely begins at another of its own days, or gets another rhythm.
bool shifts_days(const Plan& before, const Plan& plan, bool shifts_all) {
  const Day from = before.start.day(), to = plan.start.day();
  if (from == to || !before.rule || !plan.rule) return from != to && !before.rule && !plan.rule;
  const Rule &was = *before.rule, &is = *plan.rule;
  const bool is_own_day = from < to ? Pattern(was, from).falls_on(to)
                                    : selects_day(was, from, to) && Pattern(was, to).falls_on(from);
  return (shifts_all || !is_own_day) && was.frequency == is.frequency &&
         was.interval == is.interval &&
         std::max<std::size_t>(was.days.size(), 1) == std::max<std::size_t>(is.days.size(), 1);
}

// The last occurrence must not fall behind UNTIL. The end of a day remains the end of a day.
void move_until(const Plan& before, Plan& plan, Day days) {
  if (days == 0 && plan.start.time() == before.start.time() && plan.zone.label == before.zone.label)
    return;
  Wall until = wall_at(before.zone, *before.rule->until);
  if (until.time() != one_day - 1) until.seconds += plan.start.time() - before.start.time();
  plan.rule->until = moment_of(plan.zone, {until.seconds + days * one_day});
}

void move_exceptions(const Plan& before, Plan& plan, Day days) {
  const auto moved = days != 0 && plan.rule ? counterparts(before, plan) : std::map<Day, Day>();
  const auto new_id = [&](Day id) {
    if (const auto time = time_in_id(id))
      return plan.is_all_day ? time->day() + days : id_of(plan, {time->seconds + days * one_day});
    return moved.contains(id) ? moved.at(id) : id + days;
  };
  for (auto* ids : {&plan.added, &plan.excluded}) {
    for (Day& id : *ids) id = new_id(id);
    sort_unique(*ids);
  }
  const bool has_same_days = plan.rule == before.rule && plan.start.day() == before.start.day();
  const Event event{
      plan, plan.rule ? last_counted(*plan.rule, plan.start.day()).value_or(last_day) : last_day};
  const Occurrences occurrences(event);
  plan.changed.clear();
  for (Changed one : before.changed) {
    const bool follows = one.start == original_start(before, one.day) &&
                         one.length == before.length && !one.is_all_day;
    one.day = new_id(one.day);
    if (follows) {
      one.start = original_start(plan, one.day);
      one.length = plan.length;
    } else if (plan.is_all_day != before.is_all_day) {
      one.is_all_day = one.is_all_day.value_or(before.is_all_day);
    }
    if (has_same_days || plan.lacks_series || is_in(plan.added, one.day) ||
        occurrences.is_regular(one.day))
      put_day(plan.changed, std::move(one));
  }
}

}  // namespace

Plan part_before(const Event& event, Wall cut) {
  Plan plan = event.plan;
  drop_exceptions(plan, [&](Day id) { return original_start(plan, id) >= cut; });
  if (plan.start >= cut) {
    std::erase(plan.added, plan.start.day());
    drop_rule(plan);
  } else if (plan.rule && cut <= plan.start.on(event.last)) {
    const Day first_dropped = cut.day() + (plan.start.time() < cut.time() ? 1 : 0);
    const Moment until = moment_of(plan.zone, {first_dropped * one_day - 1});
    plan.rule->until = std::min(until, plan.rule->until.value_or(until));
    plan.rule->count = 0;
  }
  return plan;
}

Plan part_from(const Event& event, Wall cut) {
  Plan plan = event.plan;
  const Occurrences occurrences(event);
  for (Day day = plan.start.day(); plan.rule && day <= event.last && plan.start < cut; ++day) {
    if (!occurrences.is_regular(day)) continue;
    plan.start = plan.start.on(day);
    if (plan.start < cut && plan.rule->count != 0) --plan.rule->count;
  }
  drop_exceptions(plan, [&](Day id) { return original_start(plan, id) < cut; });
  if (plan.start < cut) {
    std::erase(plan.added, plan.start.day());
    drop_rule(plan);
  }
  return plan;
}

bool move_series(const Plan& before, Plan& plan, bool shifts_all) {
  if (!recurs(plan)) {
    plan.excluded.clear();
    plan.changed.clear();
    return true;
  }
  const Day days =
      shifts_days(before, plan, shifts_all) ? plan.start.day() - before.start.day() : 0;
  if (plan.rule && plan.rule == before.rule) {
    if (days != 0 && !adapt_rule(*plan.rule, before.start.day(), plan.start.day())) return false;
    if (plan.rule->until) move_until(before, plan, days);
  }
  move_exceptions(before, plan, days);
  return true;
}

}  // namespace lockstep::agenda
