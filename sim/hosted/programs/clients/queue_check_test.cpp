#include "sim/hosted/programs/clients/queue_check.hpp"

#include <doctest/doctest.h>

#include <algorithm>
#include <set>
#include <utility>

#include "core/base/random.hpp"

namespace lockstep::sim::programs {
namespace {

using QueueEnding = HistoryOperation::Outcome;

// Each operation ends before the next one begins.
struct QueueHistory {
  QueueHistory& enqueue(const std::string& value, QueueEnding ending = QueueEnding::ok,
                        const char* key = "q") {
    add("enqueue", key, ending).value = value;
    return *this;
  }
  QueueHistory& dequeue(std::optional<std::string> found, QueueEnding ending = QueueEnding::ok,
                        const char* key = "q") {
    add("dequeue", key, ending).found = std::move(found);
    return *this;
  }
  [[nodiscard]] QueueFindings checked() const { return check_queue(all, all.size()); }

  HistoryOperation& add(const char* verb, const char* key, QueueEnding ending) {
    HistoryOperation& one = all.emplace_back();
    one.id = all.size();
    one.verb = verb;
    one.key = key;
    one.outcome = ending;
    one.invoked_order = 2 * one.id;
    one.returned_order = 2 * one.id + 1;
    return one;
  }

  std::vector<HistoryOperation> all;
};

bool shows_loss(const QueueFindings& findings) {
  return std::ranges::any_of(findings.missing,
                             [](const auto& entry) { return entry.second.is_loss(); });
}

// Runs a real queue in every way that the outcomes allow, and says whether one of them leaves it
// empty. This queue may repeat or invent a message, but it never drops one.
bool can_end_empty(std::vector<HistoryOperation> rest,
                   std::multiset<std::pair<std::string, std::string>> held) {
  if (held.empty() && std::ranges::none_of(rest, [](const HistoryOperation& one) {
        return one.is("enqueue") && one.outcome == QueueEnding::ok;
      }))
    return true;
  for (std::size_t next = 0; next < rest.size(); ++next) {
    const HistoryOperation one = rest[next];
    std::vector<HistoryOperation> later = rest;
    later.erase(later.begin() + static_cast<std::ptrdiff_t>(next));
    if (one.outcome == QueueEnding::failed) continue;
    if (one.is("enqueue")) {
      auto more = held;
      more.emplace(one.key, one.value);
      if (can_end_empty(later, more)) return true;
      continue;
    }
    for (const auto& message : held) {
      const bool fits =
          one.found ? message.second == *one.found : one.outcome == QueueEnding::unknown;
      if (message.first != one.key || !fits) continue;
      auto fewer = held;
      fewer.erase(fewer.find(message));
      if (can_end_empty(later, fewer)) return true;
    }
  }
  return false;
}

// Replays the history, and notes each message that the queue can have seen so far.
bool invents_message(const std::vector<HistoryOperation>& history) {
  std::set<std::pair<std::string, std::string>> seen;
  for (const HistoryOperation& one : history) {
    if (one.is("enqueue") && one.outcome != QueueEnding::failed) seen.emplace(one.key, one.value);
    if (one.found && !seen.contains({one.key, *one.found})) return true;
  }
  return false;
}

TEST_CASE("a queue loses an acknowledged message that no dequeue can have removed") {
  const auto loses = [](const QueueHistory& history) { return shows_loss(history.checked()); };
  const QueueEnding unknown = QueueEnding::unknown;
  CHECK(loses(QueueHistory().enqueue("a").dequeue({})));
  CHECK(loses(QueueHistory().enqueue("a").enqueue("b").dequeue("b").dequeue("b")));
  CHECK(loses(QueueHistory().enqueue("a").enqueue("a").dequeue("a")));
  CHECK(loses(QueueHistory().enqueue("a").dequeue({}, QueueEnding::failed)));
  CHECK(loses(QueueHistory().enqueue("a").enqueue("b").dequeue({}, unknown)));
  CHECK(loses(QueueHistory().enqueue("a").enqueue("b").dequeue("b", unknown).dequeue("b")));
  CHECK(loses(QueueHistory().enqueue("a").dequeue({}, unknown, "other")));
  CHECK_FALSE(loses(QueueHistory().enqueue("a").enqueue("b").dequeue("b").dequeue("a")));
  CHECK_FALSE(loses(QueueHistory().enqueue("a", unknown).dequeue({})));
  CHECK_FALSE(loses(QueueHistory().enqueue("a").dequeue({}, unknown)));
  CHECK_FALSE(loses(QueueHistory().enqueue("a").dequeue("a", unknown)));
}

TEST_CASE("the drain of a queue owes no later message, and its own failures explain no loss") {
  QueueHistory history;
  history.enqueue("a").dequeue({}, QueueEnding::unknown).dequeue({}).enqueue("final");
  const QueueFindings::Missing missing = check_queue(history.all, 1).missing.at("q");
  CHECK(missing.enqueues == std::vector<const HistoryOperation*>{history.all.data()});
  CHECK_FALSE(missing.is_loss());
  CHECK_FALSE(missing.is_explained_by_workload());
}

TEST_CASE("a queue invents a message that was not enqueued there before") {
  const auto invents = [](const QueueHistory& one) { return one.checked().unwritten != nullptr; };
  CHECK(invents(QueueHistory().dequeue("a")));
  CHECK(invents(QueueHistory().dequeue("a", QueueEnding::unknown)));
  CHECK(invents(QueueHistory().dequeue("a").enqueue("a")));
  CHECK(invents(QueueHistory().enqueue("a", QueueEnding::failed).dequeue("a")));
  CHECK(invents(QueueHistory().enqueue("a", QueueEnding::ok, "other").dequeue("a")));
  CHECK_FALSE(invents(QueueHistory().enqueue("a", QueueEnding::unknown).dequeue("a")));
  QueueHistory queued = QueueHistory().dequeue("a").enqueue("a");
  queued.all[1].invoked_order = queued.all[0].returned_order;
  CHECK_FALSE(invents(queued));
}

TEST_CASE("the duplicates of a queue are its successful deliveries beyond the first") {
  QueueHistory history;
  history.enqueue("a").enqueue("b").dequeue("b", QueueEnding::unknown).dequeue("b");
  CHECK(history.checked().duplicates == 0);
  const QueueFindings findings = history.dequeue("a").dequeue("a").dequeue("a").checked();
  CHECK(findings.deliveries == 4);
  CHECK(findings.duplicates == 2);
  CHECK(findings.duplicate == &history.all[5]);
}

TEST_CASE("the check of a queue agrees with a search of all executions") {
  Random random(1);
  int losses = 0, inventions = 0;
  constexpr int cases = 3000;
  for (int round = 0; round < cases; ++round) {
    QueueHistory history;
    for (auto count = 1 + random.below(6); count > 0; --count) {
      const auto ending = static_cast<QueueEnding>(random.below(2) * random.below(3));
      const char* const key = random.below(5) == 0 ? "other" : "q";
      const std::string value = random.below(2) == 0 ? "a" : "b";
      if (random.below(2) == 0) {
        history.enqueue(value, ending, key);
      } else {
        const bool is_empty = ending == QueueEnding::failed || random.below(3) == 0;
        history.dequeue(is_empty ? std::nullopt : std::optional(value), ending, key);
      }
    }
    const QueueFindings findings = history.checked();
    CAPTURE(round);
    REQUIRE(shows_loss(findings) == !can_end_empty(history.all, {}));
    REQUIRE((findings.unwritten != nullptr) == invents_message(history.all));
    losses += shows_loss(findings) ? 1 : 0;
    inventions += findings.unwritten != nullptr ? 1 : 0;
  }
  for (const int count : {losses, inventions}) {
    CHECK(count > cases / 5);
    CHECK(count < cases * 4 / 5);
  }
}

}  // namespace
}  // namespace lockstep::sim::programs
