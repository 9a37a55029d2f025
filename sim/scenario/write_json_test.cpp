#include "sim/scenario/write_json.hpp"

#include <doctest/doctest.h>

namespace lockstep::sim {
namespace {

TEST_CASE("write_json gives the text of dump") {
  const Json json =
      Json::parse(R"({"b": [], "a": {}, "list": [1, -2, 0.1, 1e300, true, false, null],
    "large": 18446744073709551615, "k\"ey": ["", "x y", "\\\n\u0001\u007f", "é😀"],
    "nested": [[[]], {"x": {"y": [{}]}}]})");
  for (const int indent : {-1, 0, 2}) CHECK(write_json(json, indent) == json.dump(indent));
  CHECK_THROWS((void)write_json(Json("\xff")));
}

}  // namespace
}  // namespace lockstep::sim
