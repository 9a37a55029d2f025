#include "sim/search/fuzz/shrink_suspects.hpp"

#include <doctest/doctest.h>

namespace lockstep::sim {
namespace {

TEST_CASE("the suspects are the read that shows a violation and the write that it lacks") {
  std::vector<HistoryOperation> history;
  const auto record = [&](const char* verb, const char* key, const char* value) {
    HistoryOperation& one = history.emplace_back();
    one.id = history.size();
    one.client = NodeId(client_base + 1);
    one.verb = verb;
    one.key = key;
    (one.is("get") ? one.found.emplace() : one.value) = value;
    one.invoked = Instant() + seconds(std::ssize(history));
    one.returned = one.invoked + milliseconds(1);
    one.outcome = HistoryOperation::Outcome::ok;
  };
  record("put", "x", "a");
  record("put", "x", "b");
  record("put", "y", "c");
  record("append", "x", "d");
  record("append", "x", "e");
  record("get", "x", "be");
  const auto suspects = [&](const char* rule) {
    return suspect_operations(history,
                              {rule, "a log line with #3", nobody, history.back().returned}, 1000);
  };
  CHECK(suspects("lost write") == std::vector<std::uint64_t>{4, 6});
  CHECK(suspects("linearizability") == std::vector<std::uint64_t>{6});
  CHECK(suspects("server crashed").empty());
  history.back().found = "a";
  CHECK(suspects("lost write") == std::vector<std::uint64_t>{2, 6});
}

}  // namespace
}  // namespace lockstep::sim
