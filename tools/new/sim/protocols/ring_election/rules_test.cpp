#include "sim/protocols/ring_election/rules.hpp"

#include <doctest/doctest.h>

namespace lockstep::ring_election {
namespace {

std::string broken(const std::vector<Believer>& group) {
  const auto violation = greatest_leads(group, Instant());
  return violation ? violation->text : "";
}

TEST_CASE("greatest leads") {
  CHECK(broken({}) == "");
  CHECK(broken({{NodeId(1), NodeId(3)}, {NodeId(3), NodeId(3)}}) == "");
  CHECK(broken({{NodeId(1), NodeId(3)}, {NodeId(3), nobody}}) ==
        "n3 regards nobody as the leader instead of n3");
  CHECK(broken({{NodeId(1), NodeId(2)}, {NodeId(2), NodeId(2)}, {NodeId(3), NodeId(3)}}) ==
        "n1 regards n2 as the leader instead of n3");
}

}  // namespace
}  // namespace lockstep::ring_election
