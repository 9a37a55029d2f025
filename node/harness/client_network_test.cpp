#include "node/harness/client_network.hpp"

#include <doctest/doctest.h>

#include "sim/scenario/parse.hpp"

namespace lockstep::processes {
namespace {

TEST_CASE("a client's message is delayed and duplicated, and crosses no cut") {
  const auto scenario = sim::parse_scenario("s.json", R"({"format":1,"title":"t","protocol":"raft",
    "workload":{"clients":1},"network":{"latency":"uniform 5..6 ms","duplicate":"1/1"}})");
  net::asio::io_context io;
  Clock clock(io);
  ClientNetwork network(scenario, clock);
  std::vector<std::uint32_t> reached;
  const auto send_to = [&](std::uint32_t node) {
    network.carry(3, node, [&, node, sent = clock.now()] {
      CHECK(clock.now() - sent >= milliseconds(5));
      reached.push_back(node);
    });
  };
  send_to(0);
  send_to(1);
  network.channels().links().cut({3}, {1, 2});
  send_to(2);
  io.run();
  CHECK(reached == std::vector<std::uint32_t>{0, 0});
  CHECK(network.channels().counts.lost == 3);
  CHECK(network.channels().counts.doubled == 2);
}

}  // namespace
}  // namespace lockstep::processes
