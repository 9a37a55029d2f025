#include <doctest/doctest.h>

#include "core/lamport/mini_network_test.hpp"

namespace lockstep::lamport {
namespace {

// Node 3 has stamped three messages, which every node shows.
MiniNetwork network_with_three_posts(Mode mode, std::uint64_t seed) {
  Config config;
  config.mode = mode;
  MiniNetwork network(3, config, seed);
  network.start_all();
  network.run_for(seconds(2));
  for (std::uint64_t post = 1; post <= 3; ++post) network.post(NodeId(3), post);
  network.run_for(seconds(2));
  REQUIRE(network.shown(NodeId(1)).size() == 3);
  return network;
}

TEST_CASE("a node copies its lost entries back before it stamps a waiting post") {
  for (std::uint64_t seed = 1; seed <= 24; ++seed) {
    CAPTURE(seed);
    MiniNetwork network =
        network_with_three_posts(seed % 2 == 0 ? Mode::replicated : Mode::multicast, seed);
    const std::vector<Entry> before = network.shown(NodeId(1));
    network.lose_entries(NodeId(3), 1 + seed % 3);
    network.run_for(milliseconds(10));
    network.start(NodeId(3));
    const Origin waiting = network.post(NodeId(3), 4);
    network.run_for(seconds(4));
    CHECK(network.posted.contains(waiting));
    CHECK(network.agree());
    CHECK(network.machine(NodeId(3)).lost_entries() == 0);
    const std::vector<Entry> after = network.shown(NodeId(3));
    REQUIRE(after.size() == 4);
    CHECK(std::equal(before.begin(), before.end(), after.begin()));
  }
}

TEST_CASE("a leader that cannot copy its lost entries back leaves the log to the others") {
  MiniNetwork network = network_with_three_posts(Mode::replicated, 1);
  network.lose_entries(NodeId(3), 2);
  network.start(NodeId(3));
  network.fill_disk(NodeId(3), true);
  network.run_for(seconds(3));
  const Origin post = network.post(NodeId(1), 4);
  network.run_for(seconds(3));
  CHECK(network.posted.contains(post));
  CHECK(network.shown(NodeId(2)).size() == 4);
  CHECK(network.machine(NodeId(3)).lost_entries() == 2);
  CHECK_FALSE(network.machine(NodeId(3)).may_stamp());

  network.fill_disk(NodeId(3), false);
  network.run_for(seconds(5));
  CHECK(network.agree());
  CHECK(network.machine(NodeId(3)).may_stamp());
}

TEST_CASE("a node that restarts alone stamps nothing") {
  for (const Mode mode : {Mode::replicated, Mode::multicast}) {
    MiniNetwork network = network_with_three_posts(mode, 1);
    for (const std::uint32_t node : {1U, 2U}) network.crash(NodeId(node));
    network.lose_entries(NodeId(3), 1);
    network.start(NodeId(3));
    network.post(NodeId(3), 4);
    network.run_for(seconds(3));
    CHECK(network.count("stamped") == 3);
  }
}

}  // namespace
}  // namespace lockstep::lamport
