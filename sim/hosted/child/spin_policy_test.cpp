#include "sim/hosted/child/spin_policy.hpp"

#include <doctest/doctest.h>

namespace lockstep::child {
namespace {

// Of 100,000 turns, whose lengths are given in microseconds.
int spinning_turns(SpinPolicy& policy, int sleeping, int spinning) {
  int count = 0;
  bool spins = false;
  for (int turn = 0; turn < 100'000; ++turn) {
    spins = policy.next_turn(microseconds(spins ? spinning : sleeping));
    count += spins;
  }
  return count;
}

TEST_CASE("two processes spin only while that is clearly faster") {
  SpinPolicy policy;
  CHECK(spinning_turns(policy, 40, 20) > 99'000);
  CHECK(spinning_turns(policy, 40, 3000) < 20);  // the second core has become busy
  CHECK(spinning_turns(policy, 40, 20) > 60'000);
  CHECK(spinning_turns(policy, 40, 38) < 6000);
  CHECK(spinning_turns(policy, 500, 300) < 100);
}

}  // namespace
}  // namespace lockstep::child
