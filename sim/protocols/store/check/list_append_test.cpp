#include "sim/protocols/store/check/list_append.hpp"

#include <doctest/doctest.h>

#include "sim/protocols/store/check/calls_for_tests.hpp"

namespace lockstep::sim::store {
namespace {

// "rule: text" of the first finding; empty: there is none.
std::string anomaly_in(const Calls& calls) {
  const Journal journal = calls.journal();
  Findings findings;
  check_list_appends(all_of(journal), findings);
  if (findings.violations.empty()) return "";
  return findings.violations[0].rule + ": " + findings.violations[0].text;
}

bool tells(const Calls& calls, const char* rule, const char* part) {
  const std::string text = anomaly_in(calls);
  return text.starts_with(rule) && text.find(part) != std::string::npos;
}

kv::Committed reading(const std::vector<std::string>& lists) {
  kv::Committed committed;
  for (const std::string& list : lists) committed.found.push_back(item(list, 1));
  return committed;
}

Calls then_read(Calls calls, const char* list) {
  return calls.told(50, 51, does({gets("x")}), reading({list}));
}

TEST_CASE("lists: what is made up, doubled, aborted or half done is an anomaly") {
  Calls calls;
  calls.told(0, 99, does({appends("x", "a "), appends("x", "b ")}), reading({}))
      .told(0, 9, does({appends("x", "refused ")}), kv::Refused{})
      .told(0, 9, kv::Transaction{.otherwise = {appends("x", "else ")}}, reading({}))
      .open(0, does({appends("x", "open ")}));
  for (const char* list : {"", "a b ", "open a b ", "a b open "})
    CHECK(anomaly_in(then_read(calls, list)).empty());
  CHECK(tells(then_read(calls, "a b z "), "list anomaly", "no client appended"));
  CHECK(tells(then_read(calls, "a b open open "), "list anomaly", "twice"));
  CHECK(tells(then_read(calls, "refused "), "list anomaly", "was aborted"));
  CHECK(tells(then_read(calls, "else "), "list anomaly", "was aborted"));
  CHECK(tells(then_read(calls, "a "), "list anomaly", "between two appends"));
  CHECK(tells(then_read(then_read(calls, "a b "), "open "), "list anomaly", "not a prefix"));
}

TEST_CASE("lists: a transaction reads its own append") {
  const kv::Transaction own = does({appends("x", "a "), gets("x")});
  CHECK(anomaly_in(Calls().told(0, 1, own, reading({"a "}))).empty());
  CHECK(tells(Calls().told(0, 1, own, reading({""})), "list anomaly", "own earlier steps"));
}

TEST_CASE("lists: a cycle of each kind of dependency is found") {
  const auto two = [](std::vector<kv::Step> one, const std::vector<std::string>& one_reads,
                      std::vector<kv::Step> other, const std::vector<std::string>& other_reads) {
    return Calls()
        .told(0, 9, does(std::move(one)), reading(one_reads))
        .told(0, 9, does(std::move(other)), reading(other_reads));
  };
  const kv::Step xa = appends("x", "a "), xb = appends("x", "b ");
  const kv::Step ya = appends("y", "a "), yb = appends("y", "b ");
  const auto ends_as = [&](const char* y) {
    return two({xa, ya}, {}, {xb, yb}, {})
        .told(20, 21, does({gets("x"), gets("y")}), reading({"a b ", y}));
  };
  CHECK(anomaly_in(ends_as("a b ")).empty());
  CHECK(tells(ends_as("b a "), "dependency cycle", "-ww->"));
  CHECK(tells(two({xa, gets("y")}, {"b "}, {yb, gets("x")}, {"a "}), "dependency cycle", "-wr->"));
  CHECK(tells(two({xa, gets("y")}, {""}, {yb, gets("x")}, {""}), "dependency cycle", "-rw->"));
  CHECK(anomaly_in(two({xa, gets("y")}, {""}, {yb, gets("x")}, {"a "})).empty());
}

TEST_CASE("lists: a stale read is serializable, and a cycle only with real time") {
  const auto answered_at = [](std::int64_t to) {
    return then_read(Calls()
                         .told(0, to, does({appends("x", "a ")}), reading({}))
                         .told(20, 21, does({gets("y")}), reading({""})),
                     "");
  };
  CHECK(anomaly_in(answered_at(60)).empty());
  CHECK(anomaly_in(answered_at(10)) ==
        "dependency cycle: call 3 of c1 (50 ms to 51 ms) -rw-> call 1 of c1 (0 s to 10 ms) "
        "-real time-> the first");
}

TEST_CASE("lists: one stale read is found behind 50000 transactions") {
  Calls calls;
  for (std::int64_t i = 0; i < 50'000; ++i)
    calls.told(2 * i, 2 * i + 1, does({appends(std::to_string(i), "a ")}), reading({}));
  CHECK(tells(calls.told(200'000, 200'001, does({gets("0")}), reading({""})), "dependency cycle",
              "-rw-> call 1 of"));
}

}  // namespace
}  // namespace lockstep::sim::store
