#include "sim/world/trace/json_text.hpp"

#include <doctest/doctest.h>

#include <nlohmann/json.hpp>

namespace lockstep::sim {
namespace {

TEST_CASE("a document about a run is written whatever bytes its texts hold") {
  const nlohmann::ordered_json told{{"reason", "wrote \x85, read \xF6\x41"}, {"ended", 7}};
  CHECK(json_text(told) == "{\"reason\":\"wrote \uFFFD, read \uFFFDA\",\"ended\":7}");
  CHECK(nlohmann::ordered_json::parse(json_text(told, 2))["ended"] == 7);
}

}  // namespace
}  // namespace lockstep::sim
