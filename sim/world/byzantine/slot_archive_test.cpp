#include <doctest/doctest.h>

#include "sim/world/byzantine/decisions.hpp"

namespace lockstep::byzantine {
namespace {

TEST_CASE("a late decision is checked alike in an archived slot and in a recent one") {
  Declaration declaration;
  declaration.progress = Progress::continuous;
  Decisions decisions(declaration);
  const auto body = [](int slot, int value) {
    return "{\"slot\":" + std::to_string(slot) + ",\"value\":" + std::to_string(value) + "}";
  };
  const auto decide = [&](std::uint32_t node, int slot, int value) {
    std::string rules;
    for (const auto& one :
         decisions.decided(Instant(slot), NodeId(node), {"decided", body(slot, value)}))
      rules += one.rule + ";";
    return rules;
  };
  for (int slot = 2; slot <= 7000; slot += 2) {
    for (const int value : {slot, -slot})
      decisions.proposed(NodeId(1), {"proposed", body(slot, value)});
    REQUIRE(decide(1, slot, slot) == "");
  }
  for (const int slot : {2, 3000, 7000}) {
    CHECK(decide(1, slot, slot) == "integrity;");
    CHECK(decide(2, slot, slot) == "");
    CHECK(decisions.latest(NodeId(2)) == Instant(slot));
    CHECK(decide(2, slot, slot) == "integrity;");
    CHECK(decide(3, slot, -slot) == "agreement;");
    CHECK(decide(3, slot + 1, slot) == "validity;");
  }
  decisions.started(NodeId(1));
  CHECK(decide(1, 2, 2) == "");
  CHECK(decisions.latest(NodeId(1)) == Instant(7000));
}

}  // namespace
}  // namespace lockstep::byzantine
