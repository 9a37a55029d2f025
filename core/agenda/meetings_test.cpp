#include "core/agenda/meetings.hpp"

#include <doctest/doctest.h>

#include <array>

#include "core/agenda/booking.hpp"
#include "core/agenda/instances.hpp"
#include "core/agenda/office_for_tests.hpp"
#include "core/agenda/procedure.hpp"
#include "core/base/random.hpp"
#include "core/base/sha256.hpp"

namespace lockstep::agenda {
namespace {

Wall monday_at(Seconds hour, Seconds minute = 0) { return at({2027, 1, 4}, hour, minute); }

Save weekly(std::string id, Wall start) {
  Save save = meeting(std::move(id), start);
  save.plan.rule = Rule{};
  return save;
}

TEST_CASE_FIXTURE(Office,
                  "a room is sold once, a refusal leaves nothing, and cancelling gives it back") {
  CHECK(says("ana", meeting("ana~a", monday_at(9))) == "done");
  const auto before = store;
  CHECK(ask("zoe", meeting("zoe~z", monday_at(9, 59), {"bob"})) ==
        Outcome(Refusal{Why::room_taken, "hall", {monday_at(8).seconds, monday_at(9).seconds}}));
  CHECK(store == before);
  CHECK(says("zoe", meeting("zoe~z", monday_at(10), {"bob"})) == "done");
  CHECK(rounds == 1);
  CHECK(says("ana", meeting("ana~a", monday_at(8, 30))) == "done");  // over its own old hour
  CHECK(says("ana", Cancel{"ana~a"}) == "done");
  CHECK(says("bob", meeting("bob~b", monday_at(9))) == "done");
}

TEST_CASE_FIXTURE(Office, "a move resets answers, and each is told what has changed for it") {
  Save save = meeting("ana~a", monday_at(9), {"zoe", "bob", "zoe", "ana"});
  ask("ana", save);
  CHECK(says("zoe", Reply{"ana~a", Answer::accepted, 0}) == "done");
  CHECK(says("eva", Reply{"ana~a"}) == "no_event");
  CHECK(says("zoe", save) == "forbidden");
  save.plan.wording.title = "Review";
  ask("ana", save);
  CHECK(answers("ana~a") == "bob:open zoe:accepted ");
  ask("ana", meeting("ana~a", monday_at(11), {"zoe", "eva"}));
  CHECK(answers("ana~a") == "eva:open zoe:open ");
  CHECK(says("zoe", Reply{"ana~a", Answer::accepted, 0}) == "outdated");
  CHECK(news("zoe") == "invited changed moved ");
  CHECK(news("bob") == "invited changed cancelled ");
  CHECK(news("eva") == "invited ");
  CHECK(says("eva", Cancel{"ana~a"}) == "done");
  CHECK(answers("ana~a") == "eva:declined zoe:open ");
  CHECK(news("ana") == "answered answered ");
}

TEST_CASE_FIXTURE(Office,
                  "a save that is repeated does nothing, and one that is outdated is refused") {
  Save save = meeting("ana~a", monday_at(9), {"zoe"});
  save.expected.edition = 0;
  ask("ana", save);
  const auto before = store;
  CHECK(ask("ana", save) == Outcome(Done{1}));
  save.plan.length = 60;
  CHECK(says("ana", save) == "outdated");
  CHECK(says("ana", meeting("ana~b", monday_at(12), {"hall"})) == "no_person");
  save = meeting("ana~b", monday_at(12));
  save.plan.room = "zoe";
  CHECK(says("ana", save) == "no_room");
  CHECK(store == before);
}

TEST_CASE_FIXTURE(Office,
                  "an endless series holds its room for two years, and a renewal takes nobody's") {
  ask("ana", weekly("ana~a", monday_at(9)));
  CHECK(says("zoe", meeting("zoe~z", at({2028, 12, 25}, 9))) == "room_taken");
  CHECK(says("zoe", meeting("zoe~z", at({2029, 2, 5}, 9))) == "done");
  now += 100 * one_day;
  CHECK(ask("ana", Renew{"ana~a", {}}) == Outcome(Done{2, {day_of({2029, 2, 5})}}));
  CHECK(news("ana") == "collided ");
  CHECK(says("bob", meeting("bob~b", at({2029, 2, 12}, 9))) == "room_taken");
  ask("zoe", Cancel{"zoe~z"});
  CHECK(ask("ana", Renew{"ana~a", {}}) == Outcome(Done{3}));
}

TEST_CASE_FIXTURE(
    Office, "later zone rules report a collision and make none, and earlier ones are not taken") {
  ask("ana", meeting("ana~a", at({2027, 7, 1}, 9)));
  Save abroad = meeting("zoe~z", at({2027, 7, 1}, 8));
  abroad.plan.zone = {};
  CHECK(says("zoe", abroad) == "done");
  CHECK(ask("ana", Renew{"ana~a", {"Europe/Madrid", "2025z", 3600}}) == Outcome(Done{1}));
  CHECK(ask("ana", Renew{"ana~a", {"Europe/Madrid", "2027a", 3600}}) ==
        Outcome(Done{2, {day_of({2027, 7, 1})}}));
  CHECK(record<Week>(week_key("hall", week_of(at({2027, 7, 1}, 8).seconds))).bookings.size() == 1);
}

TEST_CASE_FIXTURE(Office,
                  "notices that give way are named, and what is gone is forgotten in the end") {
  for (int number = 1; number <= 70; ++number)
    ask("ana", Save{"ana~" + std::to_string(number), {}, {"zoe"}});
  for (int number = 1; number <= 70; ++number)
    ask("zoe", Save{"zoe~" + std::to_string(number), {}});
  const auto feed = record<Feed>(feed_key("zoe"));
  CHECK((feed.number == 140 && feed.dropped == 6 &&
         feed.latest.size() == notices_kept + changes_kept));
  ask("zoe", Cancel{"zoe~1"});
  ask("zoe", Forget{"zoe~1"});
  CHECK(store.contains(entry_key("zoe", "zoe~1")));
  now += gone_kept_for;
  ask("zoe", Forget{"zoe~1"});
  CHECK_FALSE(store.contains(entry_key("zoe", "zoe~1")));
  CHECK(record<Feed>(feed_key("zoe")).forgotten == 141);
}

TEST_CASE_FIXTURE(Office, "an answer to a large event is the organizer's news alone") {
  Save save{"ana~a", {}};
  while (save.people.size() <= most_guests_told)
    ask(save.people.emplace_back("p" + std::to_string(save.people.size())), Enrol{});
  ask("ana", save);
  CHECK(ask("p0", Reply{"ana~a"}) == Outcome(Done{2}));
  CHECK((rounds == 1 && record<Feed>(feed_key("p1")).number == 1 && news("ana") == "answered "));
}

TEST_CASE_FIXTURE(Office, "a week of a room does not grow without end") {
  Save save = weekly("ana~a", monday_at(9));
  for (Day day = 0; day <= Day{most_bookings}; ++day)
    save.plan.changed.push_back({day, monday_at(7), 1});
  CHECK(says("ana", save) == "too_many");
}

// A change of these makes logs and snapshots of earlier versions mean something else.
TEST_CASE_FIXTURE(Office, "commands and records are encoded as they always were") {
  Save save = weekly("ana~a", monday_at(9));
  save.plan.wording = {"t", "d", "l", "k"};
  save.plan.rule = Rule{Frequency::yearly, 2, 0, now + 900 * one_day, {{1, 0}}, {4}, {1}, 6};
  save.plan.excluded = {1};
  save.plan.changed = {{2, monday_at(7), 60}};
  save.teams = {"lab"};
  save.people = {"zoe"};
  std::string all;
  for (const auto& [by, wish] :
       std::vector<std::pair<std::string, Wish>>{{"new", Enrol{{"t", "z", "p", "s"}}},
                                                 {"den", AddRoom{{"t"}}},
                                                 {"new", ChangePerson{}},
                                                 {"new", SignIn{"p", {"h", now + 1}}},
                                                 {"new", SignOut{}},
                                                 {"ana", FoundTeam{"lab", "t", true}},
                                                 {"ana", SetRole{"lab", "bob"}},
                                                 {"ana", Nest{"lab", "x", false}},
                                                 {"ana", save},
                                                 {"zoe", Reply{"ana~a"}},
                                                 {"zoe", Cancel{"ana~a"}},
                                                 {"ana", Renew{"ana~a", madrid()}},
                                                 {"zoe", Forget{"ana~a"}}}) {
    CHECK(says(by, wish) == "done");
    all += procedure_of({now, by, wish}).command;
  }
  for (const auto& [key, value] : store) all.append(key).append(value);
  CHECK(sha256(all).hex().substr(0, 16) == "d9dc61507b6613bc");
}

// The twin knows no weeks: it compares every instance with every other.
TEST_CASE("a room is given exactly where a naive twin finds it free") {
  for (std::uint64_t seed = 1; seed <= 10; ++seed) {
    Random random(seed);
    Office office;
    std::map<std::string, std::vector<Instance>> held;
    int refused = 0;
    for (int turn = 0; turn < 100; ++turn) {
      const auto drawn = [&](std::uint64_t below) {
        return static_cast<Seconds>(random.below(below));
      };
      Save save = meeting("ana~" + std::to_string(drawn(12)),
                          {at({2027, 3, 15}).seconds + drawn(2000) * 1800});
      if (drawn(5) == 0) {
        CHECK(office.says("ana", Cancel{save.id}) ==
              (held.erase(save.id) > 0 ? "done" : "no_event"));
        continue;
      }
      save.plan.length = (1 + drawn(40)) * 1800;
      if (drawn(2) == 0) save.plan.rule = Rule{static_cast<Frequency>(drawn(3)), 2, 5};
      std::vector<Instance> own;
      add_instances(std::get<Event>(event_of(save.plan)), {0, last_day * one_day}, own);
      bool is_free = true;
      for (const auto& [id, others] : held) {
        for (const Instance& other : others) {
          for (const Instance& one : own)
            is_free = is_free && (id == save.id || !one.span.overlaps(other.span));
        }
      }
      REQUIRE(office.says("ana", save) == (is_free ? "done" : "room_taken"));
      if (is_free) held[save.id] = own;
      refused += is_free ? 0 : 1;
    }
    CHECK(refused > 0);
    for (const auto& one : held) office.ask("ana", Cancel{one.first});
    CHECK_FALSE(office.store.lower_bound("events/hall/week")->first.starts_with("events/hall"));
  }
}

TEST_CASE_FIXTURE(Office,
                  "damaged commands and records end in an outcome, and only what is done writes") {
  Save save = weekly("ana~a", monday_at(9));
  save.people = {"zoe"};
  save.plan.rule = Rule{Frequency::monthly, 1, 3, {}, {{-1, 4}}, {}, {1, 2, 3}};
  save.plan.changed = {{monday_at(0).day(), monday_at(7), 60}};
  REQUIRE(says("ana", save) == "done");
  Random random(1);
  const auto damage = [&](std::string& bytes) {
    bytes[random.below(bytes.size())] = static_cast<char>(random.below(256));
  };
  std::map<std::size_t, int> kinds;
  for (int turn = 0; turn < 20'000; ++turn) {
    const std::array<Wish, 3> wishes{save, Renew{"ana~a", madrid()}, Cancel{"ana~a"}};
    std::string command = procedure_of({now, "ana", wishes.at(random.below(3))}).command;
    auto copy = store;
    damage(turn % 2 == 0 ? command : copy[entry_key("ana", "ana~a")]);
    const auto [told, writes] = run(command, Values(copy.begin(), copy.end()));
    const Outcome outcome = wire::decode<Outcome>(told).value();
    ++kinds[outcome.index()];
    if (!std::holds_alternative<Done>(outcome) && !writes.empty()) FAIL(turn);
  }
  CHECK(kinds.size() == 3);
}

}  // namespace
}  // namespace lockstep::agenda
