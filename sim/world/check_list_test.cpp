#include "sim/world/check_list.hpp"

#include <doctest/doctest.h>

#include <nlohmann/json.hpp>

namespace lockstep::sim {
namespace {

TEST_CASE("a list of checks adds up in any order, and survives JSON") {
  CheckList first, second;
  first.judged("agreement");
  first.skipped("liveness", "b", "wait");
  first.waived("validity", "expect.ignore");
  second.skipped("agreement", "nobody decided", "decide");
  second.skipped("liveness", "a", "wait");
  CheckList sum = first, reversed = second;
  sum += second;
  reversed += first;
  CHECK(sum.json() == reversed.json());
  CHECK(CheckList::from_json(sum.json()).json() == sum.json());
  CHECK(sum.text() ==
        "checked: agreement\n"
        "not checked: validity (expect.ignore)\n"
        "warning: a, so liveness was not checked; wait\n"
        "warning: in 1 of 2 runs, nobody decided, so agreement was not checked; decide\n");
  CHECK(sum.warnings(false).size() == 2);
  CHECK(sum.strict_objection() ==
        "strict mode requires every check, but liveness was never judged");
  sum.judged("liveness");
  CHECK(sum.strict_objection().empty());
}

TEST_CASE("a warning says if its reason is not that of all the runs that it counts") {
  CheckList sum, dead, slow;
  sum.judged("agreement");
  dead.skipped("agreement", "dead", "start");
  slow.skipped("agreement", "slow", "wait");
  sum += dead;
  sum += dead;
  CHECK(sum.warning_about("agreement") ==
        "warning: in 2 of 3 runs, dead, so agreement was not checked; start");
  sum += slow;
  sum += dead;
  CHECK(CheckList::from_json(sum.json()).warning_about("agreement") ==
        "warning: in 4 of 5 runs, dead, so agreement was not checked; start (some of these runs "
        "had other reasons)");
}

TEST_CASE("a sum keeps the gap that is closest to a check, whatever its words") {
  using Gap = CheckList::Gap;
  CheckList sum, closer;
  sum.skipped("linearizability", "a", "a", Gap::no_success);
  closer.skipped("linearizability", "z", "z", Gap::unanswered_reads);
  sum += CheckList::from_json(closer.json());
  CHECK(sum.entries().at("linearizability").gap == Gap::unanswered_reads);
  CHECK(sum.entries().at("linearizability").reason == "z");
}

TEST_CASE("the gap of a file that an earlier version wrote follows from its remedy") {
  const CheckList old = CheckList::from_json(nlohmann::ordered_json::parse(R"([
      {"name": "a", "judged": false, "reason": "no read succeeded",
       "remedy": "check that the nodes reply to reads, or make the faults milder"},
      {"name": "b", "judged": false, "reason": "expect.ignore", "remedy": "", "waived": true}])"));
  CHECK(old.entries().at("a").gap == CheckList::Gap::unanswered_reads);
  CHECK(old.entries().at("b").gap == CheckList::Gap::other);
}

TEST_CASE("the warning about a check names the others with the same reason") {
  CheckList checks;
  checks.judged("a");
  for (const char* name : {"b", "d"}) checks.skipped(name, "nobody decided", "wait");
  checks.skipped("c", "nobody read", "wait");
  CHECK(checks.warning_about("d") == "warning: nobody decided, so b, d were not checked; wait");
  CHECK(checks.warning_about("a").empty());
}

TEST_CASE("strict mode requires a check that somebody has asked for") {
  CheckList checks;
  CHECK(checks.strict_objection().starts_with("strict mode requires at least one check"));
  checks.waived("agreement", "expect.ignore");
  checks.judged("shared state");
  CHECK(checks.strict_objection().starts_with("strict mode requires at least one check"));
  CHECK(checks.unjudged_objection().empty());
  checks.judged("expect.figures");
  CHECK(checks.strict_objection().empty());
}

}  // namespace
}  // namespace lockstep::sim
