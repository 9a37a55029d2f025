// Backlogs on fast and slow links: each message travels about once.
#include <doctest/doctest.h>

#include "core/lamport/mini_network_test.hpp"

namespace lockstep::lamport {
namespace {

struct Backlog {
  std::int64_t bytes_a_second;
  std::size_t text_bytes;
  std::uint64_t posts;

  [[nodiscard]] Duration time() const {
    return seconds(1) * static_cast<std::int64_t>(text_bytes * posts) / bytes_a_second;
  }
};
constexpr Backlog backlogs[] = {{100'000'000, 60'000, 300},
                                {1'250'000, 60'000, 200},
                                {125'000, 60'000, 60},
                                {125'000, 500, 5000},
                                {16'000, 60'000, 200}};

MiniNetwork started_network(Mode mode, const Backlog& backlog, std::uint64_t seed = 1) {
  Config config;
  config.mode = mode;
  config.patience = seconds(3600);
  MiniNetwork network(3, config, seed);
  network.text_bytes = backlog.text_bytes;
  network.start_all();
  network.run_for(seconds(1));
  return network;
}

void expect_one_copy(Mode mode, NodeId away, const Backlog& backlog, std::uint64_t seed = 1) {
  CAPTURE(seed);
  CAPTURE(away.value());
  CAPTURE(backlog.bytes_a_second);
  CAPTURE(backlog.text_bytes);
  MiniNetwork network = started_network(mode, backlog, seed);
  network.crash(away);
  network.run_for(seconds(1));
  const NodeId others[] = {NodeId(2), NodeId(4 - away.value())};
  for (std::uint64_t i = 1; i <= backlog.posts; ++i) network.post(others[i % 2], i);
  network.run_for(seconds(2));
  network.texts_to.clear();
  network.bytes_a_second = backlog.bytes_a_second;
  network.start(away);
  network.run_for(backlog.time() * 3 / 2 + seconds(2));
  CHECK(network.machine(away).log().order().size() == backlog.posts);
  CHECK(network.texts_to[away] <= backlog.posts * 11 / 10 + 6);
}

TEST_CASE("a follower, a leader and a multicast member get about one copy of their backlog") {
  for (const Backlog& backlog : backlogs) {
    expect_one_copy(Mode::replicated, NodeId(1), backlog);
    expect_one_copy(Mode::replicated, NodeId(3), backlog);
    expect_one_copy(Mode::multicast, NodeId(1), backlog);
  }
}

TEST_CASE("a backlog travels about once although its sender changes on the way") {
  for (std::uint64_t seed = 1; seed <= 30; ++seed)
    expect_one_copy(Mode::replicated, NodeId(3), {125'000, 60'000, 60}, seed);
}

TEST_CASE("posts that wait for a slow link are forwarded about once") {
  for (const Backlog& backlog : backlogs) {
    CAPTURE(backlog.bytes_a_second);
    MiniNetwork network = started_network(Mode::replicated, backlog);
    network.bytes_a_second = backlog.bytes_a_second;
    for (std::uint64_t i = 1; i <= backlog.posts; ++i) network.post(NodeId(1), i);
    network.run_for(backlog.time() * 3 + seconds(2));
    CHECK(network.posted.size() == backlog.posts);
    CHECK(network.texts_to[NodeId(3)] <= backlog.posts * 11 / 10 + 6);
  }
}

TEST_CASE("a member with a hung or full disk gets one window, and the rest when it recovers") {
  for (const bool hangs : {true, false}) {
    MiniNetwork network = started_network(Mode::replicated, backlogs[0]);
    if (hangs) network.slow_disks[NodeId(1)] = seconds(30);
    network.fill_disk(NodeId(1), !hangs);
    for (std::uint64_t i = 1; i <= 200; ++i) network.post(NodeId(3), i);
    network.run_for(seconds(29));
    CHECK(network.posted.size() == 200);
    CHECK(network.texts_to[NodeId(1)] == 1);
    network.slow_disks.clear();
    network.fill_disk(NodeId(1), false);
    network.run_for(seconds(hangs ? 31 : 1));
    CHECK(network.agree());
  }
}

TEST_CASE("a leader whose source dies collects the rest from another member") {
  MiniNetwork network = started_network(Mode::replicated, backlogs[1]);
  network.crash(NodeId(3));
  for (std::uint64_t i = 1; i <= 100; ++i) network.post(NodeId(2), i);
  network.run_for(seconds(2));
  network.bytes_a_second = backlogs[1].bytes_a_second;
  network.start(NodeId(3));
  network.run_for(seconds(2));
  for (const NodeId dead : {NodeId(1), NodeId(2)}) {
    MiniNetwork copy = network;
    copy.crash(dead);
    copy.run_for(seconds(6));
    CHECK(copy.machine(NodeId(3)).log().order().size() == 100);
  }
}

}  // namespace
}  // namespace lockstep::lamport
