#include "core/leadership/one_leader.hpp"

#include <doctest/doctest.h>

#include <vector>

namespace lockstep::leadership {
namespace {

struct Claimant {
  // The seconds of the next ones in which it asks for the store.
  std::vector<int> claims(int count) {
    std::vector<int> found;
    for (const int end = second + count; second < end; ++second) {
      if (rule.claims_store(Instant() + seconds(second), seen)) found.push_back(second);
    }
    return found;
  }
  std::optional<NodeId> appointed(int ms) {
    return rule.appointed(Instant() + milliseconds(ms), seen);
  }

  OneLeader rule{raft::Config{}, seconds(2)};
  Leaders seen{NodeId(1), NodeId(2), Epoch(5), true, true};
  int second = 0;
};

TEST_CASE("the elected leader asks for the store at once, and then ever more seldom") {
  Claimant one;
  CHECK(one.claims(150) == std::vector{0, 3, 9, 21, 45, 93, 141});
  one.seen.office = Epoch(6);
  CHECK(one.claims(4) == std::vector{150, 153});
  one.seen.store = one.seen.self;
  CHECK(one.claims(100).empty());
  one.seen.store = NodeId(3);
  CHECK(one.claims(5) == std::vector{256});
}

TEST_CASE("nobody asks for the store without an office, a leader to ask, or the means to lead") {
  Claimant some[3];
  some[0].seen.office = {};
  some[1].seen.store = nobody;
  some[2].seen.may_lead = false;
  for (Claimant& one : some) CHECK(one.claims(10).empty());
}

TEST_CASE("the message log goes with the store's leader while there is one that says so") {
  Claimant one;
  CHECK(one.appointed(0) == NodeId(2));
  one.seen.store = nobody;
  CHECK(one.appointed(599) == NodeId(2));
  CHECK_FALSE(one.appointed(600));
  one.seen.store = NodeId(3);
  CHECK(one.appointed(5000) == NodeId(3));
  one.rule.announced(Instant() + seconds(6), NodeId(2));
  CHECK_FALSE(one.appointed(7000));
  one.rule.announced(Instant() + seconds(7), NodeId(3));
  CHECK(one.appointed(7000) == NodeId(3));
  one.seen.all_elect = false;
  CHECK_FALSE(one.appointed(7000));
}

TEST_CASE("only the store's leader announces itself, five times within the silence") {
  Claimant one;
  const auto announces = [&](int ms) {
    return one.rule.announces(Instant() + milliseconds(ms), one.seen);
  };
  CHECK_FALSE(announces(0));
  one.seen.store = one.seen.self;
  CHECK(announces(0));
  CHECK_FALSE(announces(399));
  CHECK(announces(400));
}

}  // namespace
}  // namespace lockstep::leadership
