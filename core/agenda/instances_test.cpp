#include "core/agenda/instances.hpp"

#include <doctest/doctest.h>

#include "core/agenda/meetings.hpp"
#include "core/agenda/office_for_tests.hpp"

namespace lockstep::agenda {
namespace {

std::vector<Moment> starts_of(Wall start, const Rule& rule, Zone zone = {}) {
  std::vector<Instance> found;
  add_instances(std::get<Event>(event_of(
                    {.zone = std::move(zone), .start = start, .length = 60, .rule = rule})),
                {first_day * one_day, last_day * one_day}, found);
  std::vector<Moment> starts;
  starts.reserve(found.size());
  for (const Instance& one : found) starts.push_back(one.span.start);
  return starts;
}

std::vector<Moment> in_utc(std::initializer_list<Wall> walls) {
  std::vector<Moment> all;
  for (const Wall wall : walls) all.push_back(wall.seconds);
  return all;
}

TEST_CASE("days and dates agree with counting, over the whole calendar") {
  Date date{1900, 1, 1};
  for (Day day = first_day; day <= last_day; ++day) {
    if (date_of(day) != date || day_of(date) != day) FAIL(day);
    const bool leaps = date.year % 4 == 0 && (date.year % 100 != 0 || date.year % 400 == 0);
    const std::int64_t length =
        date.month == 2 ? (leaps ? 29 : 28) : 30 + (date.month + date.month / 8) % 2;
    if (++date.day > length) date = {date.year + date.month / 12, date.month % 12 + 1, 1};
  }
  CHECK(day_of({1970, 1, 1}) == 0);
  CHECK(weekday_of(day_of({1900, 1, 1})) == 0);
}

TEST_CASE("nine o'clock stays nine o'clock when the clocks change, and no instance is skipped") {
  const Rule thrice{.frequency = Frequency::daily, .count = 3};
  CHECK(starts_of(at({2027, 3, 27}, 9), thrice, madrid()) ==
        in_utc({at({2027, 3, 27}, 8), at({2027, 3, 28}, 7), at({2027, 3, 29}, 7)}));
  CHECK(starts_of(at({2027, 3, 27}, 2, 30), thrice, madrid()) ==
        in_utc({at({2027, 3, 27}, 1, 30), at({2027, 3, 28}, 1, 30), at({2027, 3, 29}, 0, 30)}));
  CHECK(starts_of(at({2027, 10, 30}, 2, 30), thrice, madrid()) ==
        in_utc({at({2027, 10, 30}, 0, 30), at({2027, 10, 31}, 0, 30), at({2027, 11, 1}, 1, 30)}));
}

TEST_CASE("29 February comes in leap years, and a week may begin on Sunday") {
  CHECK(starts_of(at({2096, 2, 29}), {.frequency = Frequency::yearly, .count = 2}) ==
        in_utc({at({2096, 2, 29}), at({2104, 2, 29})}));
  // RFC 5545, 3.8.5.3
  Rule rule{.interval = 2, .count = 4, .days = {{0, 1}, {0, 6}}};
  CHECK(starts_of(at({1997, 8, 5}), rule) ==
        in_utc({at({1997, 8, 5}), at({1997, 8, 10}), at({1997, 8, 19}), at({1997, 8, 24})}));
  rule.week_start = 6;
  CHECK(starts_of(at({1997, 8, 5}), rule) ==
        in_utc({at({1997, 8, 5}), at({1997, 8, 17}), at({1997, 8, 19}), at({1997, 8, 31})}));
}

TEST_CASE("the work is that of the window, however old the rule is and whether it ever falls") {
  Plan plan{.start = at({1900, 1, 1}),
            .rule = Rule{.frequency = Frequency::daily, .month_days = {30}, .months = {2}}};
  std::vector<Instance> found;
  CHECK(add_instances(std::get<Event>(event_of(plan)),
                      {at({2190, 2, 1}).seconds, at({2190, 3, 1}).seconds}, found) == 31);
  CHECK(found.empty());
  plan.rule = Rule{.count = 1'000'000'000};
  CHECK(std::get<Refusal>(event_of(plan)).why == Why::too_many);
}

TEST_CASE("an instance that is changed stands once, where it went, and an excluded one nowhere") {
  const Day first = day_of({2027, 1, 4});
  const Event event{{.start = at({2027, 1, 4}),
                     .length = 60,
                     .rule = Rule{},
                     .excluded = {first},
                     .changed = {{first + 7, at({2026, 6, 1}), 60}}}};
  std::vector<Instance> found;
  add_instances(event, {0, at({2027, 1, 19}).seconds}, found);
  REQUIRE(found.size() == 2);
  CHECK((found[0].day == first + 7 && found[0].span.start == at({2026, 6, 1}).seconds &&
         found[1].day == first + 14));
  CHECK(reach_of(event).overlaps(found[0].span));
}

TEST_CASE("a zone keeps the shifts that its yearly rule does not say") {
  Zone zone = madrid();
  zone.shifts = {{at({1995, 9, 24}, 1).seconds, 3600}};
  for (const std::int64_t year : {1996, 1997})
    zone.shifts.insert(zone.shifts.end(),
                       {shifts_in(zone, year).first, shifts_in(zone, year).second});
  const Zone shorter = since(zone, 0);
  CHECK(shorter.shifts.size() == 2);
  CHECK(offset_at(shorter, at({1995, 10, 1}).seconds) == 3600);
  CHECK(offset_at(shorter, at({1997, 10, 1}).seconds) == 7200);
  CHECK(since(zone, at({2000, 1, 1}).seconds) == madrid());
}

}  // namespace
}  // namespace lockstep::agenda
