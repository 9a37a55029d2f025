#include "sim/hosted/programs/clients/read_values.hpp"

#include <doctest/doctest.h>

#include <vector>

#include "core/base/random.hpp"
#include "sim/check/first_contents.hpp"
#include "sim/hosted/programs/clients/lost_writes.hpp"

namespace lockstep::sim::programs {
namespace {

// Operations on one key, one after the other.
struct SerialHistory {
  using Ending = HistoryOperation::Outcome;

  HistoryOperation& write(const char* verb, std::string value, Ending ending = Ending::ok) {
    HistoryOperation& one = operations.emplace_back();
    one.id = operations.size();
    one.invoked_order = 2 * one.id;
    one.returned_order = 2 * one.id + 1;
    one.verb = verb;
    one.value = std::move(value);
    one.outcome = ending;
    return one;
  }
  void read(std::string found) { write("get", "").found = std::move(found); }

  [[nodiscard]] std::string findings(bool is_set = false, bool are_sent_once = true) const {
    const ReadValueFindings found = check_read_values(
        operations, is_set, repeated, [&](const HistoryOperation&) { return are_sent_once; });
    if (found.unwritten) return "unwritten " + found.unwritten->value;
    if (found.duplicate) return "duplicate " + found.duplicate->write->value;
    if (found.excused_duplicate) return "excused " + found.excused_duplicate->write->value;
    return found.could_find_duplicate ? "no duplicate" : "none";
  }

  std::vector<HistoryOperation> operations;
  RepeatedElements repeated;
};

TEST_CASE("read values: a read shows only writes that have begun and have not failed") {
  SerialHistory history;
  history.write("put", "a", SerialHistory::Ending::unknown);
  history.read("a");
  CHECK(history.findings() == "none");
  history.read("b");
  history.write("put", "b");
  CHECK(history.findings() == "unwritten b");
  history.operations.front().outcome = SerialHistory::Ending::failed;
  CHECK(history.findings() == "unwritten a");
}

TEST_CASE("read values: a queued write may be sent just before the read returns") {
  SerialHistory history;
  history.read("a");
  const std::uint64_t return_of_read = history.operations.front().returned_order;
  history.write("append", "a").invoked_order = return_of_read;
  CHECK(history.findings() == "no duplicate");
}

TEST_CASE("read values: what a transaction may show is left to the isolation level") {
  SerialHistory history;
  history.write("transact", "", SerialHistory::Ending::failed).parts = {{true, "x", "a"}};
  history.write("transact", "").parts = {{false, "x", "a"}};
  CHECK(history.findings() == "none");
  history.write("transact", "").parts = {{false, "y", "a"}};
  CHECK(history.findings() == "unwritten a");
}

TEST_CASE("read values: an element is a duplicate only if nobody can have repeated its write") {
  SerialHistory history;
  history.write("add", "a");
  history.read(R"(["a"])");
  CHECK(history.findings(true) == "no duplicate");
  CHECK(history.findings(true, false) == "none");
  history.repeated[2]["a"] = 2;
  CHECK(history.findings(true) == "duplicate a");
  CHECK(history.findings(true, false) == "excused a");
  history.operations.front().outcome = SerialHistory::Ending::unknown;
  CHECK(history.findings(true) == "excused a");
  history.operations.front().reason = first_contents_reason;
  CHECK(history.findings(true) == "none");
}

TEST_CASE("read values: an appended value may occur as often as it was written") {
  SerialHistory history;
  for (const char* value : {"v1", "v1", "v12", "x", "xx"}) history.write("append", value);
  history.read("v1v12v1");
  history.read("xxx");  // this can be cut in several ways
  CHECK(history.findings() == "no duplicate");
  history.read("v12v1v12");
  CHECK(history.findings() == "duplicate v12");
}

TEST_CASE("read values: random strings are unwritten if they are so for a final read") {
  Random random(1);
  const char* const verbs[] = {"put", "cas", "delete", "append", "append"};
  const char* const values[] = {"a", "b", "ab", "ba", "aab"};
  int unwritten = 0;
  for (int round = 0; round < 1000; ++round) {
    SerialHistory history;
    for (std::uint64_t count = 1 + random.below(4); count > 0; --count) {
      const char* const verb = verbs[random.below(5)];
      const char* const value = values[random.below(3)];
      HistoryOperation& write =
          history.write(verb, value, static_cast<SerialHistory::Ending>(random.below(3)));
      write.swapped = random.below(3) > 0;
    }
    history.read(values[random.below(5)]);
    std::vector<const HistoryOperation*> all;
    for (const HistoryOperation& one : history.operations) all.push_back(&one);
    const bool expected = check_final_read(all, *all.back(), false).unwritten.has_value();
    CAPTURE(round);
    REQUIRE(history.findings().starts_with("unwritten") == expected);
    unwritten += expected ? 1 : 0;
  }
  CHECK(unwritten > 100);
  CHECK(unwritten < 900);
}

}  // namespace
}  // namespace lockstep::sim::programs
