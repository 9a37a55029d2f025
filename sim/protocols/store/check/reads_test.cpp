#include "sim/protocols/store/check/reads.hpp"

#include <doctest/doctest.h>

#include "sim/protocols/store/check/calls_for_tests.hpp"

namespace lockstep::sim::store {
namespace {

std::string broken_by_reads(const Calls& calls) {
  const Journal journal = calls.journal();
  Findings findings;
  check_revisions(journal, findings);
  check_reads(journal, Ledger(journal), findings);
  return rules_in(findings);
}

Calls two_in_a_set() {
  return Calls()
      .told(0, 1, does({puts("s/a", "1")}), done_at(5))
      .told(2, 30, does({puts("s/b", "2")}), done_at(7));
}

TEST_CASE("a page has the keys of its revision, no others, and in their order") {
  const auto lists = [](const kv::Page& page, const kv::Range& range = {{"s/", true}}) {
    return broken_by_reads(two_in_a_set().told(10, 11, range, page));
  };
  const kv::Item a = item("1", 5, "s/a"), b = item("2", 7, "s/b");
  CHECK(lists(page_at(6, {a})).empty());
  CHECK(lists(page_at(7, {a, b})).empty());
  CHECK(lists({kv::Revision(7), {a}, 1, "s/a"}).empty());
  CHECK(lists(page_at(7, {b}), {.span = {"s/", true}, .after = "s/a"}).empty());
  for (const kv::Page& page :
       {page_at(7, {a}), page_at(6, {a, b}), page_at(7, {b, a}), page_at(6, {item("?", 5, "s/a")}),
        page_at(6, {item("1", 4, "s/a")}), page_at(6, {item("1", 5, "s/a", 3)}),
        page_at(6, {a, item("3", 6, "s/c")})})
    CHECK(lists(page) == "read differs");
  CHECK(lists(page_at(7, {a, b}), {.span = {"s/", true}, .after = "s/a"}) == "read differs");
  CHECK(lists(page_at(7, {a, b}), {.span = {"s/", true}, .limit = 1}) == "read differs");
  CHECK(lists({kv::Revision(7), {}, 2}, {{"s/", true}, kv::Detail::count}).empty());
  CHECK(lists({kv::Revision(7), {}, 1}, {{"s/", true}, kv::Detail::count}) == "read differs");
}

TEST_CASE("a key may go with its lease or by a call without an answer, and in no other way") {
  const auto then_missing = [](Calls calls) {
    return broken_by_reads(calls.told(40, 41, does({gets("x")}), done_at(9, {{}})));
  };
  const Calls leased = Calls().told(0, 1, does({puts("x", "1", 3)}), done_at(5));
  Calls for_good = Calls(leased).told(2, 3, does({puts("x", "2")}), done_at(6));
  CHECK(then_missing(leased).empty());
  CHECK(then_missing(for_good) == "read differs");
  CHECK(then_missing(for_good.open(4, does({gets("x"), erases("x")}))).empty());
}

TEST_CASE("a key does not expire behind the back of its watchers") {
  const auto missing_after = [](std::uint64_t second_after, std::vector<kv::Change> told) {
    return broken_by_reads(
        Calls()
            .told(0, 1, does({puts("x", "1", 3)}), done_at(5))
            .told(2, 3, kv::Follow{{"x"}, kv::Revision(5)}, kv::Followed{kv::Revision(6)})
            .told(4, 5, kv::Follow{{"x"}, kv::Revision(second_after)},
                  kv::Followed{kv::Revision(9), std::move(told)})
            .told(6, 7, kv::Range{{"x"}}, page_at(9, {})));
  };
  CHECK(missing_after(6, {{kv::Revision(7), kv::Happened::expire, "x"}}).empty());
  CHECK(missing_after(7, {}).empty());
  CHECK(missing_after(6, {}) == "read differs");
}

TEST_CASE("no answer is of a revision before one that was told, and no two writes share one") {
  const auto then = [](kv::Action action, kv::Result result) {
    return broken_by_reads(two_in_a_set().told(10, 11, std::move(action), std::move(result)));
  };
  CHECK(then(kv::Range{{"x"}}, page_at(5, {})).empty());
  CHECK(then(kv::Range{{"x"}}, page_at(4, {})) == "revision goes back");
  CHECK(then(does({puts("x", "1")}), done_at(6)).empty());
  CHECK(then(does({puts("x", "1")}), done_at(4)) == "revision goes back");
  CHECK(then(does({puts("x", "1")}), done_at(7)) == "revision goes back");
}

}  // namespace
}  // namespace lockstep::sim::store
