#include "sim/protocols/store/check/serial_order.hpp"

#include <doctest/doctest.h>

#include "sim/protocols/store/check/calls_for_tests.hpp"

namespace lockstep::sim::store {
namespace {

Findings searched(const Calls& calls, std::uint64_t steps = 10'000) {
  const Journal journal = calls.journal();
  Findings findings;
  search_serial_order(all_of(journal), steps, findings);
  return findings;
}

bool has_order(const Calls& calls) {
  const Findings findings = searched(calls);
  REQUIRE(findings.undecided.empty());
  return findings.violations.empty();
}

TEST_CASE("search: a transaction is seen whole or not at all, and whole once it is answered") {
  const auto reads = [](std::int64_t from, const kv::Item& x, const kv::Item& y) {
    return has_order(Calls()
                         .told(0, 10, does({puts("x", "1"), puts("y", "1")}), done_at(5))
                         .told(from, 20, does({gets("x"), gets("y")}), done_at(6, {x, y})));
  };
  CHECK(reads(5, item("1", 5), item("1", 5)));
  CHECK(reads(5, {}, {}));
  CHECK_FALSE(reads(5, item("1", 5), {}));
  CHECK_FALSE(reads(15, {}, {}));
  CHECK_FALSE(reads(15, item("1", 5), item("1", 4)));
}

TEST_CASE("search: write skew has no order, though each key alone has one") {
  const auto second_reads = [](const kv::Item& y) {
    return has_order(Calls()
                         .told(0, 10, does({gets("x"), puts("y", "1")}), done_at(5, {{}}))
                         .told(0, 10, does({gets("y"), puts("x", "2")}), done_at(6, {y})));
  };
  CHECK(second_reads(item("1", 5)));
  CHECK_FALSE(second_reads({}));
}

TEST_CASE("search: of two swaps from one revision only one succeeds") {
  const auto swap = [](const char* value) {
    return kv::Transaction{{{"x", kv::Test::revision_is, 5}}, {puts("x", value)}};
  };
  for (const bool succeeded : {false, true}) {
    CHECK(has_order(Calls()
                        .told(0, 1, does({puts("x", "0")}), done_at(5))
                        .told(2, 9, swap("1"), done_at(6))
                        .told(2, 9, swap("2"), kv::Committed{kv::Revision(7), succeeded})) !=
          succeeded);
  }
}

TEST_CASE("search: a write without an answer takes effect late or never, and once") {
  const kv::Range read{{"x"}};
  Calls calls;
  calls.open(0, does({puts("x", "1")})).told(5, 6, read, page_at(4, {}));
  CHECK(has_order(calls));
  CHECK(has_order(calls.told(7, 8, read, page_at(5, {item("1", 5)}))));
  CHECK_FALSE(has_order(Calls(calls).told(9, 10, read, page_at(6, {item("1", 6)}))));
  CHECK_FALSE(has_order(calls.told(9, 10, read, page_at(6, {}))));
}

TEST_CASE("search: what was refused has no effect") {
  CHECK_FALSE(has_order(Calls()
                            .told(0, 1, does({puts("x", "1")}), kv::Refused{kv::Why::no_lease})
                            .told(2, 3, kv::Range{{"x"}}, page_at(5, {item("1", 5)}))));
}

TEST_CASE("search: a page is of one moment, and says whether more follows") {
  const auto lists = [](const kv::Page& page) {
    return has_order(Calls()
                         .told(0, 1, does({puts("a", "1")}), done_at(5))
                         .told(2, 3, does({puts("b", "2")}), done_at(6))
                         .told(0, 9, kv::Range{{"", true}}, page));
  };
  CHECK(lists(page_at(5, {item("1", 5, "a")})));
  CHECK(lists({kv::Revision(6), {item("1", 5, "a")}, 1, "a"}));
  CHECK_FALSE(lists(page_at(6, {item("2", 6, "b")})));
  CHECK_FALSE(lists({kv::Revision(6), {item("1", 5, "a"), item("2", 6, "b")}, 2, "b"}));
}

TEST_CASE("search: a long history is cut where a read may still see what comes later") {
  Calls calls;
  calls.told(0, 500, kv::Range{{"x"}}, page_at(100, {item("100", 100)}));
  for (std::uint64_t i = 1; i <= 100; ++i) {
    const auto from = static_cast<std::int64_t>(2 * i);
    calls.told(from, from + 1, does({puts("x", std::to_string(i))}), done_at(i));
  }
  CHECK(has_order(calls));
  CHECK(searched(calls).searched == longest_searched - 1);
}

TEST_CASE("search: out of steps it is undecided, and no pass") {
  Calls calls;
  for (std::int64_t i = 0; i < 20; ++i) calls.open(i, does({puts(std::to_string(i), "v")}));
  const Findings findings =
      searched(calls.told(30, 31, kv::Range{{"x"}}, page_at(9, {item("?", 9)})));
  CHECK(findings.violations.empty());
  CHECK(findings.searched == 0);
  CHECK(findings.undecided.starts_with("the search gave up near call 21 of c1"));
}

}  // namespace
}  // namespace lockstep::sim::store
