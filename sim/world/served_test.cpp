#include "sim/world/served.hpp"

#include <doctest/doctest.h>

#include <algorithm>
#include <cmath>
#include <map>

#include "core/base/random.hpp"
#include "sim/world/overdue.hpp"

namespace lockstep::sim {
namespace {

using Ending = HistoryOperation::Outcome;
using History = std::vector<HistoryOperation>;

HistoryOperation asked(std::uint32_t client, std::int64_t ms, Ending outcome,
                       const char* reason = "timed_out") {
  HistoryOperation operation;
  operation.client = NodeId(client);
  operation.invoked = Instant() + milliseconds(ms);
  operation.returned = operation.invoked + milliseconds(1);
  operation.outcome = outcome;
  if (outcome != Ending::ok) operation.reason = reason;
  return operation;
}
const auto ok = Ending::ok, failed = Ending::failed, unknown = Ending::unknown;
Served shares(const History& history) {
  return served_share(history, Instant() + milliseconds(1000));
}

// At every millisecond, each client's newest request says whether it is served.
double served_by_the_clock(const History& history, std::int64_t end_ms) {
  std::map<NodeId, const HistoryOperation*> newest;
  double served = 0, all = 0;
  const bool has_success = std::ranges::count(history, ok, &HistoryOperation::outcome) > 0;
  auto next = history.begin();
  for (std::int64_t ms = 0; ms < end_ms; ++ms) {
    for (; next != history.end() && next->invoked <= Instant() + milliseconds(ms); ++next)
      newest[next->client] = &*next;
    for (const auto& [client, operation] : newest) {
      const Duration patience = milliseconds(has_success ? 2 : 500);
      if (operation->outcome == unknown && operation->reason.empty() &&
          Instant() + milliseconds(end_ms) - operation->invoked <= patience)
        continue;
      all += 1;
      served += operation->outcome == ok;
    }
  }
  return served / all;
}

}  // namespace

TEST_CASE("few requests that are all answered are a cluster that is there all the time") {
  const Served found = shares({asked(1, 0, ok), asked(1, 250, ok), asked(1, 999, ok)});
  CHECK(found.operations == 1);
  CHECK(found.time == 1);
}

TEST_CASE("one failure that a client waited for weighs what it took") {
  History history;
  for (int ms = 0; ms < 500; ++ms) history.push_back(asked(1, ms, ok));
  history.push_back(asked(1, 500, failed));
  CHECK(shares(history).operations == doctest::Approx(500.0 / 501));
  CHECK(shares(history).time == doctest::Approx(0.5));
  history.back() = asked(1, 500, unknown);
  CHECK(shares(history).time == doctest::Approx(0.5));
}

TEST_CASE("an operation that is pending at the end counts only if it is overdue") {
  History history{asked(1, 100, ok), asked(2, 200, failed), asked(1, 999, unknown, "")};
  CHECK(shares(history).operations == 0.5);
  CHECK(shares(history).time == doctest::Approx(899.0 / 1699));
  history.back() = asked(1, 600, unknown, "");
  CHECK(shares(history).operations == doctest::Approx(1.0 / 3));
  CHECK(shares(history).time == doctest::Approx(500.0 / 1700));
  CHECK(std::isnan(shares({}).time));
  CHECK(std::isnan(shares({asked(1, 600, unknown, "")}).operations));
  CHECK(shares({asked(1, 100, unknown, "")}).operations == 0);
}

TEST_CASE("an operation is overdue at once if its client's previous one has timed out") {
  History history{asked(1, 0, ok), asked(1, 100, unknown), asked(1, 999, unknown, "")};
  CHECK(shares(history).operations == 0.5);
  history[1].returned = Instant() + milliseconds(999);
  CHECK(shares(history).operations == doctest::Approx(1.0 / 3));
}

TEST_CASE("no success stands for an outage in which the run ends") {
  const History history{asked(1, 0, ok)};
  const Instant end = Instant() + milliseconds(1000);
  const OverdueOperations overdue(history, end, milliseconds(500));
  CHECK(served_share(history, end, overdue, Instant() + milliseconds(250)).time == 0.25);
}

TEST_CASE("the share of time is that of a look at every client at every millisecond") {
  Random random(7);
  for (int round = 0; round < 50; ++round) {
    History history;
    for (std::uint64_t i = 0, count = 1 + random.below(40); i < count; ++i)
      history.push_back(asked(static_cast<std::uint32_t>(random.below(4)),
                              static_cast<std::int64_t>(random.below(900)),
                              random.below(3) == 0   ? failed
                              : random.below(4) == 0 ? unknown
                                                     : ok,
                              random.below(2) == 0 ? "" : "timed_out"));
    std::stable_sort(history.begin(), history.end(),
                     [](const auto& a, const auto& b) { return a.invoked < b.invoked; });
    const double expected = served_by_the_clock(history, 1000);
    if (std::isnan(expected))
      CHECK(std::isnan(shares(history).time));
    else
      CHECK(shares(history).time == doctest::Approx(expected));
  }
}

}  // namespace lockstep::sim
