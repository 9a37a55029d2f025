#include "node/services/agenda/ical_recurrence.hpp"

#include <algorithm>
#include <iterator>
#include <set>

#include "core/agenda/meetings.hpp"
#include "core/agenda/occurrences.hpp"
#include "core/agenda/series.hpp"
#include "node/services/agenda/api_error.hpp"

namespace lockstep::agenda {
namespace {

constexpr std::size_t most_rules = 16;
constexpr std::ptrdiff_t longest_listed_range = 50;

Event checked_event(const Plan& plan) {
  auto made = event_of(plan);
  if (const auto* refusal = std::get_if<Refusal>(&made)) throw api_error_of(*refusal);
  Event event = std::get<Event>(std::move(made));
  if (plan.rule && plan.rule->until)
    event.last = std::clamp(floor_of(*plan.rule->until, one_day) + 1, plan.start.day(), event.last);
  return event;
}

// Two rules that differ only in the values of one BY part are one rule with all of these values.
template <class Values>
bool merge_part(Rule& into, Rule other, Values Rule::*part) {
  Values& known = into.*part;
  const Values more = std::exchange(other.*part, known);
  if (other != into || known.empty() || more.empty() || into.count != 0 || !into.positions.empty())
    return false;
  for (const auto& value : more) {
    if (std::find(known.begin(), known.end(), value) == known.end()) known.push_back(value);
  }
  return true;
}

std::vector<Rule> merged_rules(std::vector<Rule> rules) {
  std::vector<Rule> distinct;
  for (Rule& rule : rules) {
    const auto absorbs = [&](Rule& known) {
      return known == rule || merge_part(known, rule, &Rule::days) ||
             merge_part(known, rule, &Rule::month_days) || merge_part(known, rule, &Rule::months);
    };
    if (std::none_of(distinct.begin(), distinct.end(), absorbs))
      distinct.push_back(std::move(rule));
  }
  return distinct;
}

using RangesByStart = std::map<Wall, Override>;

// RFC 5545, 3.8.4.4: later occurrences move by the same amount, and get the same duration.
Override moved_with(const RangesByStart::value_type& range, const Plan& plan, Day id) {
  Override one = range.second;
  one.time.day = id;
  one.time.start.seconds += original_start(plan, id).seconds - range.first.seconds;
  if (one.time.is_all_day.value_or(plan.is_all_day))
    one.time.start = {one.time.start.day() * one_day};
  return one;
}

// The series from the range on, at its new time. The rule may select a few wrong days.
Plan series_from(const Plan& plan, const RangesByStart::value_type& range) {
  Plan tail = part_from(checked_event(plan), range.first);
  tail.added.clear();
  tail.excluded.clear();
  const Changed time = moved_with(range, plan, tail.start.day()).time;
  Plan moved = tail;
  moved.start = time.start;
  moved.length = time.length;
  moved.is_all_day = time.is_all_day.value_or(plan.is_all_day);
  if (const auto flaw = flaw_in(moved); !flaw.empty()) throw malformed(std::string(flaw));
  if (!move_series(tail, moved, true)) moved.rule.reset();
  return moved;
}

// An id in `plan` for an occurrence that starts at this time, which is added to `used`.
Day unused_id(const Plan& plan, Wall start, std::set<Day>& used) {
  const Day id = plan.is_all_day ? start.day() : id_of(plan, start);
  if (used.insert(id).second) return id;
  return *used.insert(std::min(*used.begin(), plan.start.day()) - 1).first;
}

}  // namespace

std::vector<Day> RecurrenceExpander::occurrences_of(const Plan& plan) {
  const Event event = checked_event(plan);
  if (plan.rule) days_left_ -= event.last - plan.start.day();
  if (days_left_ < 0)
    throw api_error_of({Why::too_many,
                        "the file has too many long series with RANGE or several RRULEs; split "
                        "the file"});
  return Occurrences(event).between(first_wall, end_wall, SIZE_MAX);
}

void RecurrenceExpander::set_occurrences(Plan& plan, const std::vector<Day>& ascending) {
  const std::vector<Day> regular = occurrences_of(plan);
  std::set_difference(ascending.begin(), ascending.end(), regular.begin(), regular.end(),
                      std::back_inserter(plan.added));
  std::set_difference(regular.begin(), regular.end(), ascending.begin(), ascending.end(),
                      std::back_inserter(plan.excluded));
}

void RecurrenceExpander::set_rules(Plan& plan, std::vector<Rule> rules) {
  if (rules.size() > most_rules)
    throw api_error_of({Why::too_many, "an event has at most 16 RRULEs"});
  rules = merged_rules(std::move(rules));
  if (rules.size() == 1) plan.rule = rules.front();
  if (rules.size() < 2) return;
  std::vector<Day> all;
  std::size_t most = 0;
  Plan single = plan;
  for (const Rule& rule : rules) {
    single.rule = rule;
    const std::vector<Day> days = occurrences_of(single);
    if (days.size() > most) plan.rule = rule;
    most = std::max(most, days.size());
    all.insert(all.end(), days.begin(), days.end());
  }
  sort_unique(all);
  set_occurrences(plan, all);
}

const Component& RecurrenceExpander::apply_ranges(Plan& plan, const Component& series,
                                                  const Overrides& ranges, Overrides& overrides) {
  RangesByStart by_start;
  for (const auto& [id, range] : ranges) by_start.emplace(original_start(plan, id), range);
  const auto& last = *by_start.rbegin();
  const std::vector<Day> ids = occurrences_of(plan);
  const auto tail = std::partition_point(
      ids.begin(), ids.end(), [&](Day id) { return original_start(plan, id) < last.first; });
  const bool is_listed = ids.end() - tail <= std::max(longest_listed_range, tail - ids.begin());
  for (auto id = ids.begin(); id != (is_listed ? ids.end() : tail); ++id) {
    const Wall start = original_start(plan, *id);
    if (const auto next = by_start.upper_bound(start); next != by_start.begin())
      overrides.try_emplace(*id, moved_with(*std::prev(next), plan, *id));
    else if (!is_listed)
      overrides.try_emplace(*id, Override{{*id, start, plan.length}});
  }
  if (is_listed) return series;

  Plan moved = series_from(plan, last);
  std::set<Day> used;
  for (auto id = tail; id != ids.end(); ++id) {
    const Override one = moved_with(last, plan, *id);
    if (overrides.contains(*id) || !is_in_calendar(one.time.start.seconds)) continue;
    if (!used.insert(id_of(moved, one.time.start)).second) overrides.emplace(*id, one);
  }
  for (auto& [id, one] : std::exchange(overrides, {})) {
    if (is_in(plan.excluded, id)) continue;
    const Wall start = original_start(plan, id);
    const bool is_all_day = one.time.is_all_day.value_or(plan.is_all_day);
    one.time.is_all_day = is_all_day == moved.is_all_day ? std::nullopt : std::optional(is_all_day);
    one.time.day =
        unused_id(moved, start < last.first ? start : moved_with(last, plan, id).time.start, used);
    if (one.source == nullptr) one.source = &series;
    overrides.emplace(one.time.day, one);
  }
  set_occurrences(moved, {used.begin(), used.end()});
  plan = std::move(moved);
  return *last.second.source;
}

}  // namespace lockstep::agenda
