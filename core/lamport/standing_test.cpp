// Leaders with bad disks and one-way links give way, and do not come back while that lasts.
#include <doctest/doctest.h>

#include "core/lamport/mini_network_test.hpp"

namespace lockstep::lamport {
namespace {

constexpr NodeId low{1}, middle{2}, high{3};

struct Trial {
  explicit Trial(std::uint32_t count = 3) : network(count, {}, 1) {
    network.start_all();
    network.run_for(seconds(1));
  }

  // Posts at the member every 100 ms. Returns how many posts took longer than that.
  int late_posts(NodeId member, Duration time) {
    int late = 0;
    for (; time > Duration(0); time = time - milliseconds(100)) {
      const Origin origin = network.post(member, ++sequence);
      network.run_for(milliseconds(100));
      late += network.posted.contains(origin) ? 0 : 1;
    }
    return late;
  }
  void expect_steady_successor(Obstacle obstacle) {
    late_posts(low, seconds(3));
    CHECK(network.posted.size() == sequence);
    network.notices.clear();
    network.run_for(seconds(20));  // an idle disk must not pass for a good one
    CHECK(late_posts(low, seconds(20)) + late_posts(middle, seconds(20)) == 0);
    CHECK(network.machine(high).obstacle() == obstacle);
    CHECK_FALSE(network.machine(high).leads());
    for (const auto& [node, notice] : network.notices)
      CHECK((node == high || !std::holds_alternative<bully::Notice>(notice)));
  }
  void expect_return() {
    network.run_for(seconds(3));
    CHECK(network.machine(low).leader() == high);
    CHECK(late_posts(low, seconds(1)) == 0);
    CHECK(network.agree());
  }

  MiniNetwork network;
  std::uint64_t sequence = 0;
};

TEST_CASE("a leader with a full disk gives way until it has space") {
  Trial trial;
  trial.network.fill_disk(high, true);
  trial.expect_steady_successor(Obstacle::full_disk);
  trial.network.fill_disk(high, false);
  trial.expect_return();
}

TEST_CASE("a leader with a slow or hung disk gives way until a write is quick") {
  for (const Duration sync : {milliseconds(1500), seconds(5), seconds(70)}) {
    Trial trial;
    trial.network.slow_disks[high] = sync;
    trial.expect_steady_successor(Obstacle::slow_disk);
    trial.network.slow_disks.clear();
    trial.network.run_for(sync);
    trial.expect_return();
  }
}

TEST_CASE("a leader that only sends, or only receives, gives way until its links work") {
  for (const bool is_deaf : {true, false}) {
    Trial trial;
    trial.network.cut = [=](NodeId from, NodeId to) { return (is_deaf ? to : from) == high; };
    trial.expect_steady_successor(Obstacle::no_majority);
    trial.network.cut = [](NodeId, NodeId) { return false; };
    trial.expect_return();
  }
}

TEST_CASE("whichever links of the leader are cut, a member completes every post") {
  for (std::uint32_t cuts = 0; cuts < 16; ++cuts) {
    CAPTURE(cuts);
    Trial trial;
    trial.network.cut = [=](NodeId from, NodeId to) {
      if (from == high) return (cuts >> (to.value() - 1) & 1U) != 0;
      return to == high && (cuts >> (from.value() + 1) & 1U) != 0;
    };
    trial.network.run_for(seconds(5));
    const int at_low = trial.late_posts(low, seconds(10));
    CHECK(std::min(at_low, trial.late_posts(middle, seconds(10))) == 0);
  }
}

TEST_CASE("a member with a bad disk is passed over when the leader dies") {
  Trial trial(5);
  trial.network.fill_disk(NodeId(4), true);
  trial.network.crash(NodeId(5));
  trial.network.run_for(seconds(1));
  CHECK(trial.network.machine(low).leader() == high);
  CHECK(trial.network.machine(NodeId(4)).leader() == high);
  CHECK(trial.late_posts(low, seconds(1)) == 0);
}

TEST_CASE("a leader that fails again and again returns ever more seldom") {
  Trial trial;
  int late = 0;
  for (int round = 0; round < 10; ++round) {
    trial.network.cut = [](NodeId, NodeId to) { return to == high; };
    late = trial.late_posts(low, seconds(3));
    CHECK((late > 0) == (round < 3));
    trial.network.cut = [](NodeId, NodeId) { return false; };
    trial.late_posts(low, seconds(3));
  }
}

TEST_CASE("if every disk is slow, somebody leads all the same") {
  Trial trial;
  trial.network.disk = seconds(3);
  trial.late_posts(low, seconds(40));
  const Origin origin = trial.network.post(low, ++trial.sequence);
  trial.network.run_for(seconds(8));
  CHECK(trial.network.posted.contains(origin));
}

TEST_CASE("the highest of a bare majority returns although only the leader can answer it") {
  Trial trial;
  trial.network.crash(low);
  trial.network.fill_disk(high, true);
  trial.network.run_for(seconds(2));
  trial.network.fill_disk(high, false);
  trial.network.run_for(seconds(3));
  CHECK(trial.network.machine(middle).leader() == high);
}

TEST_CASE("a minority has no leader, and still exchanges what it holds") {
  Trial trial(5);
  trial.network.cut = [](NodeId from, NodeId to) { return from == low || to == low; };
  trial.late_posts(NodeId(5), seconds(5));
  for (const std::uint32_t node : {3U, 4U, 5U}) trial.network.crash(NodeId(node));
  trial.network.run_for(seconds(5));
  trial.network.cut = [](NodeId, NodeId) { return false; };
  trial.network.run_for(seconds(2));
  CHECK(trial.network.machine(low).leader() == nobody);
  CHECK(trial.network.machine(middle).leader() == nobody);
  CHECK(trial.network.agree());
}

TEST_CASE("a member with a full disk declines its appointment") {
  Trial trial;
  trial.network.order(low, Appoint{low});
  trial.network.fill_disk(low, true);
  trial.network.run_for(milliseconds(200));
  CHECK(trial.network.machine(low).leader() == high);
  trial.network.fill_disk(low, false);
  trial.network.run_for(milliseconds(200));
  CHECK(trial.network.machine(low).leads());
}

}  // namespace
}  // namespace lockstep::lamport
