#include "sim/world/trace/shiviz.hpp"

#include <doctest/doctest.h>

#include <string>

namespace lockstep::sim {
namespace {

const std::string header = "(?<host>\\S*) (?<clock>{.*})\\n(?<time>\\S*) (?<event>.*)\n\n";

TracedStep step(std::int64_t ns, std::uint32_t node, std::string text) {
  TracedStep made;
  made.at = Instant(ns);
  made.node = NodeId{node};
  made.text = std::move(text);
  return made;
}

std::vector<TraceLine> ping_pong() {
  TracedStep ping = step(1, 1, "ping");
  ping.sent = {{1, NodeId{2}, "ping", Instant(5), ""},
               {2, NodeId{3}, "ping", std::nullopt, "loss"}};
  TracedStep other = step(2, 3, "alone");
  TracedStep pong = step(5, 2, "got ping");
  pong.message = 1;
  pong.sent = {{3, NodeId{1}, "pong", Instant(1'500'000'009), ""}};
  TracedStep end = step(1'500'000'009, 1, "got pong\nand left");
  end.message = 3;
  return {ping, other, pong, end};
}

TEST_CASE("vector clocks follow the messages") {
  CHECK(to_shiviz(ping_pong()) == header +
                                      "n1 {\"n1\":1}\n0.000000001s ping\n"
                                      "n3 {\"n3\":1}\n0.000000002s alone\n"
                                      "n2 {\"n1\":1,\"n2\":1}\n0.000000005s got ping\n"
                                      "n1 {\"n1\":2,\"n2\":1}\n1.500000009s got pong and left\n");
}

TEST_CASE("a flow, whose arrival nobody knows when it leaves, carries its sender's clock") {
  std::vector<TraceLine> lines = ping_pong();
  std::get<TracedStep>(lines[0]).sent[0].arrives.reset();
  CHECK(to_shiviz(lines) == to_shiviz(ping_pong()));
}

TEST_CASE("a client is a host, a fault an event of the scenario, a dropped message no edge") {
  TracedStep ask = step(1, client_base + 1, "ask");
  ask.sent = {{1, NodeId{1}, "request", Instant(3), ""}};
  const TracedFault crash{Instant(2), "crash", "crash n1", {NodeId{1}}, {}};
  const TracedDrop drop{Instant(3), NodeId{1}, 1};
  TracedStep back = step(4, 1, "started");
  back.message = 1;  // an id that no longer travels changes no clock
  CHECK(to_shiviz({ask, crash, drop, back}) == header +
                                                   "c1 {\"c1\":1}\n0.000000001s ask\n"
                                                   "scenario {\"scenario\":1}\n"
                                                   "0.000000002s crash n1\n"
                                                   "n1 {\"n1\":1}\n0.000000004s started\n");
}

TracedStep named(std::int64_t ns, std::uint32_t node, std::string name) {
  TracedStep made = step(ns, node, name);
  made.event = "received";
  made.name = std::move(name);
  return made;
}

TEST_CASE("faults and rare steps come first; order passes through what is not shown") {
  TracedStep vote = named(1, 1, "vote");
  vote.sent = {{1, NodeId{2}, "beat", Instant(2), ""}};
  TracedStep first = named(2, 2, "beat"), second = named(5, 3, "beat");
  first.message = 1;
  first.sent = {{2, NodeId{3}, "beat", Instant(5), ""}};
  second.message = 2;
  const TracedFault cut{Instant(6), "partition", "cut n1", {}, {}};
  ShivizLimits limits;
  limits.max_events = 3;
  CHECK(
      to_shiviz({vote, first, second, cut, named(7, 3, "won")}, limits) ==
      header +
          "scenario {\"scenario\":1}\n"
          "0.000000000s 3 of 5 events: faults, changes of role and what happened rarely; lockstep "
          "run with --shiviz-events 5 exports all\n"
          "n1 {\"n1\":1}\n0.000000001s vote\n"
          "scenario {\"scenario\":2}\n0.000000006s cut n1\n"
          "n3 {\"n1\":1,\"n3\":1}\n0.000000007s won\n");
}

TEST_CASE("a change of role or term is shown, however often that step comes") {
  std::vector<TraceLine> lines;
  for (std::int64_t at = 1; at <= 9; ++at) {
    TracedStep beat = named(at, 1, "beat");
    beat.role = at < 7 ? "follower" : "leader";
    lines.emplace_back(beat);
  }
  ShivizLimits limits;
  limits.max_events = 2;
  const std::string text = to_shiviz(lines, limits);
  CHECK(text.find("1 of 9 events") != std::string::npos);
  CHECK(text.ends_with("n1 {\"n1\":1}\n0.000000007s beat\n"));
}

TEST_CASE("of one kind alone there is the beginning") {
  std::vector<TraceLine> lines;
  for (std::int64_t at = 1; at <= 9; ++at) lines.emplace_back(named(at, 1, "beat"));
  ShivizLimits limits;
  limits.max_events = 2;
  CHECK(to_shiviz(lines, limits).ends_with("n1 {\"n1\":2}\n0.000000002s beat\n"));
}

TEST_CASE("a step that the trace left out ends the export") {
  TracedStep first = step(1, 1, "first");
  first.number = 1;
  TracedStep third = step(2, 2, "third");
  third.number = 3;
  const std::string text = to_shiviz({first, third});
  CHECK(text.find("first") != std::string::npos);
  CHECK(text.find("third") == std::string::npos);
  CHECK(text.find("--trace-steps") != std::string::npos);
}

TEST_CASE("a file that ShiViz would read for minutes ends early, and says so") {
  ShivizLimits limits;
  limits.max_bytes = header.size() + 10;
  const std::string text = to_shiviz(ping_pong(), limits);
  CHECK(text.find("0.000000001s ping\n") != std::string::npos);
  CHECK(text.find("the export stops here") != std::string::npos);
  CHECK(text.find("alone") == std::string::npos);
}

TEST_CASE("an empty trace is the header alone") { CHECK(to_shiviz({}) == header); }

}  // namespace
}  // namespace lockstep::sim
