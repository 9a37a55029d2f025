#include "core/agenda/people.hpp"

#include <doctest/doctest.h>

#include "core/agenda/office_for_tests.hpp"

namespace lockstep::agenda {
namespace {

// Ana leads the lab, with Bob; inside it she and Eva lead the bench. Zoe is only asked.
struct Lab : Office {
  explicit Lab(bool has_hierarchy = true) {
    ask("ana", FoundTeam{"lab", "", has_hierarchy});
    ask("eva", FoundTeam{"bench", "", false});
    ask("ana", SetRole{"lab", "bob"});
    ask("ana", SetRole{"lab", "zoe"});
    ask("bob", SetRole{"lab", "bob", Role::leader});
    ask("eva", SetRole{"bench", "ana", Role::leader});
    ask("ana", SetRole{"bench", "ana"});
    REQUIRE(says("ana", Nest{"lab", "bench"}) == "done");
  }
  static Save for_all(const std::string& id, Seconds start = 0) {
    return {id, {.start = {start}}, {}, {{"lab"}}};
  }
};

TEST_CASE_FIXTURE(Lab, "a superior's invitation to a group stands at once, also after a move") {
  ask("ana", for_all("ana~a"));
  CHECK(answers("ana~a") == "bob:accepted eva:accepted ");
  ask("bob", Reply{"ana~a", Answer::declined});
  ask("zoe", SetRole{"lab", "zoe"});
  ask("ana", for_all("ana~a", 60));
  CHECK(answers("ana~a") == "bob:accepted eva:accepted ");  // who joined later is not in it
  ask("bob", for_all("bob~b"));
  CHECK(answers("bob~b") == "ana:open eva:open zoe:open ");
  CHECK(news("zoe") == "asked_to_join invited ");
}

TEST_CASE("without a hierarchy everybody is asked, and by members alone") {
  Lab lab(false);
  lab.ask("ana", Lab::for_all("ana~a"));
  CHECK(lab.answers("ana~a") == "bob:open eva:open ");
  CHECK(lab.says("zoe", Lab::for_all("zoe~z")) == "forbidden");
}

TEST_CASE_FIXTURE(Lab, "groups have no cycle, and leaders alone change them") {
  CHECK(says("ana", Nest{"bench", "lab"}) == "cycle");
  CHECK(says("ana", Nest{"lab", "lab"}) == "cycle");
  ask("ana", FoundTeam{"all", "", false});
  ask("ana", Nest{"all", "lab"});
  CHECK(says("ana", Nest{"bench", "all"}) == "cycle");
  CHECK(says("bob", SetRole{"lab", "eva"}) == "forbidden");
  CHECK(says("zoe", SetRole{"bench", "zoe"}) == "forbidden");
  CHECK(says("eva", Nest{"bench", "all"}) == "forbidden");
  CHECK(says("ana", SetRole{"lab", "ana", Role::none}) == "malformed");
  CHECK(says("ana", SetRole{"all", "ana", Role::none}) == "done");
  CHECK(says("zoe", FoundTeam{"all", "", false}) == "name_taken");
}

TEST_CASE_FIXTURE(Office, "a session needs the present password, and ends with it") {
  CHECK(says("hall", Enrol{}) == "name_taken");
  CHECK(says("Ana", Enrol{}) == "malformed");
  CHECK(says("ana", SignIn{"", {"one", now + 1}}) == "done");
  CHECK(record<Person>(person_key("ana")).sessions.size() == 1);
  ask("ana", ChangePerson{{"", "", "other"}});
  CHECK(says("ana", SignIn{"", {"two", now + 1}}) == "forbidden");
  CHECK(record<Person>(person_key("ana")).sessions.empty());
}

}  // namespace
}  // namespace lockstep::agenda
