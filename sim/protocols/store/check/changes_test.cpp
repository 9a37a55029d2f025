#include "sim/protocols/store/check/changes.hpp"

#include <doctest/doctest.h>

#include "sim/protocols/store/check/calls_for_tests.hpp"

namespace lockstep::sim::store {
namespace {

kv::Change changed(std::uint64_t revision, const char* key, const char* value,
                   kv::Happened what = kv::Happened::put) {
  return {kv::Revision(revision), what, key, value};
}

// Each answer is of the keys below w/, after revision 4 and up to 9.
std::string broken_by_answers(Calls calls, const std::vector<std::vector<kv::Change>>& answers) {
  for (const auto& changes : answers)
    calls.told(50, 51, kv::Follow{{"w/", true}, kv::Revision(4)},
               kv::Followed{kv::Revision(9), changes});
  const Journal journal = calls.journal();
  Findings findings;
  check_changes(journal, Ledger(journal), findings);
  return rules_in(findings);
}

TEST_CASE("a watcher is told each acknowledged change of its span once, in order and whole") {
  Calls calls;
  calls.told(0, 1, does({puts("w/a", "0")}), done_at(4))
      .told(2, 3, does({puts("w/a", "1"), puts("other", "1"), puts("w/b", "1")}), done_at(5))
      .told(4, 5, does({gets("w/c"), erases("w/c")}), done_at(6, {{}}))
      .told(6, 7, does({puts("w/a", "2")}), done_at(7))
      .told(8, 9, does({puts("w/a", "3")}), done_at(10));
  const auto told = [&](const std::vector<kv::Change>& changes) {
    return broken_by_answers(calls, {changes});
  };
  const kv::Change a = changed(5, "w/a", "1"), b = changed(5, "w/b", "1"),
                   c = changed(7, "w/a", "2");
  CHECK(told({a, b, c}).empty());
  CHECK(told({a, b}) == "change missed");
  CHECK(told({b, c}) == "torn transaction");
  CHECK(told({a, b, c, c}) == "change out of order");
  CHECK(told({c, a, b}) == "change out of order");
  CHECK(told({b, a, c}) == "change out of order");
  CHECK(told({changed(4, "w/a", "0"), a, b, c}) == "change out of order");
  CHECK(told({a, b, c, changed(10, "w/a", "3")}) == "change out of order");
  CHECK(told({a, changed(5, "other", "1"), b, c}) == "change from nowhere");
  CHECK(told({a, b, changed(6, "w/c", "", kv::Happened::erase), c}) == "change from nowhere");
  CHECK(told({a, b, c, changed(8, "w/a", "?")}) == "change from nowhere");
}

TEST_CASE("a transaction without an answer is told to all or to none, whole, at one revision") {
  const Calls calls = Calls().open(0, does({puts("w/a", "1"), puts("w/b", "1")}));
  const kv::Change a = changed(5, "w/a", "1"), b = changed(5, "w/b", "1");
  CHECK(broken_by_answers(calls, {{}, {}}).empty());
  CHECK(broken_by_answers(calls, {{a, b}, {a, b}}).empty());
  CHECK(broken_by_answers(calls, {{a, b}, {}}) == "change missed");
  CHECK(broken_by_answers(calls, {{a}}) == "change from nowhere");
  CHECK(broken_by_answers(calls, {{a, b, changed(6, "w/a", "1"), changed(6, "w/b", "1")}}) ==
        "change from nowhere");
}

TEST_CASE("only a key that has a lease expires") {
  Calls calls = Calls().told(0, 1, does({puts("w/a", "1", 2)}), done_at(3));
  const kv::Change expired = changed(8, "w/a", "", kv::Happened::expire);
  CHECK(broken_by_answers(calls, {{expired}}).empty());
  calls.told(2, 3, does({puts("w/a", "2")}), done_at(4));
  CHECK(broken_by_answers(calls, {{expired}}) == "change from nowhere");
}

}  // namespace
}  // namespace lockstep::sim::store
