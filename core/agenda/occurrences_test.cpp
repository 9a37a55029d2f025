// Extended commands. tests/agenda/occurrences_test.py covers them through HTTP.
#include <doctest/doctest.h>

#include "core/agenda/instances.hpp"
#include "core/agenda/occurrences.hpp"
#include "core/agenda/office_for_tests.hpp"
#include "core/agenda/series.hpp"
#include "core/agenda/view.hpp"
#include "core/base/random.hpp"

namespace lockstep::agenda {
namespace {

std::vector<Span> spans_of(const Plan& plan) {
  REQUIRE(std::string(flaw_in(plan)) == "");
  const Event event{plan,
                    plan.rule ? last_counted(*plan.rule, plan.start.day()).value() : last_day};
  std::vector<Instance> found;
  add_instances(event, reach_of(event), found);
  std::vector<Span> spans;
  for (const Instance& one : found) spans.push_back(one.span);
  std::sort(spans.begin(), spans.end());
  return spans;
}

TEST_CASE("the two parts of a cut series have its occurrences, each once") {
  Random random(1);
  for (int round = 0; round < 500; ++round) {
    Plan plan = meeting("ana~s", at({2027, 3, 22}, 9)).plan;
    const auto any_id = [&](Seconds hours) {
      return id_of(plan, {plan.start.seconds + random.between(-2, 9) * one_day + hours * 3600});
    };
    if (random.below(3) != 0) plan.rule = Rule{Frequency::daily, 2, 4};
    plan.added = {any_id(0), any_id(random.between(-1, 1))};
    sort_unique(plan.added);
    plan.excluded = {any_id(0)};
    if (const Day day = any_id(0); day != plan.excluded.front())
      plan.changed = {{day, plan.start.on(day + 1), 60}};
    const Event event{plan, plan.rule ? plan.start.day() + 6 : last_day};
    const std::vector<Day> ids = Occurrences(event).between(first_wall, end_wall, 100);
    for (std::size_t place = 1; place < ids.size(); ++place) {
      const Wall cut = original_start(plan, ids[place]);
      std::vector<Span> both = spans_of(part_before(event, cut));
      REQUIRE(both.size() == place);
      for (const Span span : spans_of(part_from(event, cut))) both.push_back(span);
      std::sort(both.begin(), both.end());
      REQUIRE(both == spans_of(plan));
    }
  }
}

TEST_CASE("a monthly series moves with its rule and its exceptions") {
  Plan before = meeting("ana~s", at({2027, 4, 12}, 9)).plan;
  before.rule = Rule{.frequency = Frequency::monthly, .days = {{2, 0}}};
  before.excluded = {day_of({2027, 6, 14})};
  Plan plan = before;
  plan.start = at({2027, 4, 13}, 9);
  REQUIRE(move_series(before, plan, false));
  CHECK(plan.rule->days == std::vector<ByDay>{{2, 1}});
  CHECK(plan.excluded == std::vector{day_of({2027, 6, 8})});
}

TEST_CASE_FIXTURE(Office, "the state machine keeps the UIDs of a calendar distinct") {
  quota = Usage{10, 10'000};
  const auto save = [&](const std::string& id, const std::vector<std::string>& people = {}) {
    return says(organizer_of(id), Save{id, {.uid = "same"}, people});
  };
  CHECK(save("ana~1") == "done");
  CHECK(save("ana~2") == "uid_taken");
  CHECK(save("bob~1", {"ana", "zoe"}) == "done");
  const Event both = event("bob~1");
  CHECK(view_of("bob~1", both, *both.guest("ana")).plan.uid == "bob~1");
  CHECK(view_of("bob~1", both, *both.guest("zoe")).plan.uid == "same");
  CHECK(save("zoe~1") == "uid_taken");
  ask("bob", Cancel{"bob~1"});
  CHECK(save("zoe~1") == "done");
}

TEST_CASE_FIXTURE(Office, "a command of level 4 neither carries nor erases extension fields") {
  const Save cancelled{"ana~1", {.is_cancelled = true}};
  CHECK(says("ana", cancelled) == "malformed");
  quota = Usage{10, 10'000};
  CHECK(says("ana", cancelled) == "done");
  CHECK_FALSE(wire::decode<Entry>(store.at(entry_key("ana", "ana~1"))));
  quota.reset();
  CHECK(says("ana", Save{"ana~1", {}}) == "outdated");
}

}  // namespace

}  // namespace lockstep::agenda
