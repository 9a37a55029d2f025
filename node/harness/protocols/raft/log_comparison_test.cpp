#include "node/harness/protocols/raft/log_comparison.hpp"

#include <doctest/doctest.h>

#include <nlohmann/json.hpp>

namespace lockstep::processes {
namespace {

nlohmann::json log_page_with(const char* text) {
  const nlohmann::json entry{{"index", 1}, {"term", 1}, {"committed", true}, {"text", text}};
  return {{"entries", nlohmann::json::array({entry})}};
}

TEST_CASE("a log that cannot be read does not count as equal") {
  LogComparison logs;
  CHECK(logs.gap() == "no node returned its log");
  CHECK(logs.compare(log_page_with("put a"), 0) == 2);
  CHECK(logs.compare(log_page_with("put a"), 1) == 2);
  CHECK(logs.gap().empty());

  CHECK(logs.compare(nlohmann::json(), 1) == 0);
  CHECK(logs.differences().empty());
  CHECK(logs.gap() == "n2 did not return its whole log");

  CHECK(logs.compare(log_page_with("put b"), 2) == 0);
  CHECK(logs.differences().size() == 1);
}

}  // namespace
}  // namespace lockstep::processes
