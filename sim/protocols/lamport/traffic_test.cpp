#include "sim/protocols/lamport/traffic.hpp"

#include <doctest/doctest.h>

namespace lockstep::sim {
namespace {

struct TrafficRig {
  static constexpr NodeId sender{1}, receiver{2};
  LamportTraffic traffic{2, {}};

  // Sends the first messages of 10 kB in one step. Returns the violation, or "".
  std::string send(std::uint64_t count) {
    lamport::Copies copies;
    for (std::uint64_t i = 1; i <= count; ++i)
      copies.entries.push_back({{{}, sender}, lamport::Number(i), {}, std::string(10'000, 'x')});
    const auto excess = traffic.sent(sender, receiver, copies);
    traffic.step_ends(sender);
    return excess.value_or("");
  }
  void report(std::uint64_t held, bool asks) {
    traffic.heard(sender, receiver, lamport::Holding{{}, {lamport::Number(held)}, {}, asks});
  }
};

TEST_CASE("one step sends no more than the window") {
  CHECK(TrafficRig().send(400).empty());
  CHECK(TrafficRig().send(500) ==
        "the node has sent n2 5032000 bytes in one step, although max_bytes_in_flight is 4194304");
}

TEST_CASE("each request for a gap justifies a small resend, but not the whole backlog") {
  TrafficRig rig;
  CHECK(rig.send(100).empty());
  SUBCASE("small") {
    for (int i = 0; i < 1000; ++i) {
      rig.report(0, true);
      REQUIRE(rig.send(2).empty());
    }
  }
  SUBCASE("whole") {
    for (int i = 0; i < 3; ++i) {
      rig.report(0, true);
      CHECK(rig.send(100).empty() == (i < 2));
    }
  }
  SUBCASE("to a receiver that has lost it") {
    for (int i = 0; i < 10; ++i) {
      rig.report(100, false);
      rig.report(0, true);
      CHECK(rig.send(100).empty());
    }
  }
}

}  // namespace
}  // namespace lockstep::sim
