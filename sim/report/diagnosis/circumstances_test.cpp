#include "sim/report/diagnosis/circumstances.hpp"

#include <doctest/doctest.h>

#include <cstdint>
#include <string>
#include <utility>
#include <vector>

namespace lockstep::sim::diagnosis {
namespace {

TracedStep step_with(std::uint64_t number, std::uint32_t node, std::string state,
                     std::vector<TracedSend> sent = {}) {
  TracedStep step;
  step.number = number;
  step.node = NodeId(node);
  step.state = std::move(state);
  step.sent = std::move(sent);
  return step;
}

TracedSend hello_to(std::uint64_t id, std::uint32_t node, std::string lost = "") {
  return {id, NodeId(node), "hello", {}, std::move(lost)};
}

ExplainedViolation failed_check(std::uint64_t last_step, std::string text = "it failed") {
  return {{"rule", std::move(text), nobody, Instant(), std::vector<NamedNotice>()}, last_step};
}

TEST_CASE("a lost message is listed unless a copy arrived or a later one followed") {
  const std::vector<TraceLine> lines{
      step_with(1, 1, "", {hello_to(1, 2, "loss"), hello_to(2, 3, "cut"), hello_to(3, 4)}),
      step_with(2, 1, "", {hello_to(4, 2), hello_to(5, 5), hello_to(6, 5, "loss")}),
      TracedDrop{Instant(), NodeId(4), 3}};
  CHECK(lost_messages_text(TraceIndex(lines, 2), failed_check(2), 6) ==
        "messages that were lost and not sent again:\n"
        "   0.000 s    n1 to n3: hello\n"
        "   0.000 s    n1 to n4: hello\n");
  CHECK(lost_messages_text(TraceIndex(lines, 3), failed_check(2), 6).empty());
}

TEST_CASE("the states are those of the running nodes at the check") {
  const std::vector<TraceLine> lines{
      step_with(1, 1, "x=1"), step_with(2, 2, "x=2"), step_with(3, 3, "x=3"),
      TracedFault{Instant(), "crash", "", {NodeId(2)}, {}}, step_with(4, 1, "x=4")};
  CHECK(states_text(TraceIndex(lines, 4), failed_check(3), 6) ==
        "state of the running nodes at the check:\n  n1 x=1\n  n3 x=3\n");
  CHECK(states_text(TraceIndex(lines, 5), failed_check(3), 6).empty());
}

TEST_CASE("the latest notices up to the check are listed") {
  std::vector<TraceLine> lines;
  for (std::uint64_t number = 1; number <= 8; ++number) {
    TracedStep step = step_with(number, 2, "");
    step.effects = {"send n1 hello", "notify got{n=" + std::to_string(number) + "}"};
    lines.emplace_back(std::move(step));
  }
  const TraceIndex trace(lines, 8);
  CHECK(notices_text(trace, failed_check(1), 6) ==
        "notices before the check:\n   0.000 s    n2 got{n=1}\n");
  const std::string many = notices_text(trace, failed_check(7), 6);
  CHECK(many.starts_with("the last 6 of 7 notices before the check:\n   0.000 s    n2 got{n=2}\n"));
  CHECK(many.ends_with("got{n=7}\n"));
  CHECK(notices_text(TraceIndex(lines, 9), failed_check(7), 6).empty());
}

TEST_CASE("a long state keeps the fields that the violation mentions or that differ") {
  const std::string same = " log=" + std::string(200, 'x') + " term=7";
  const std::vector<TraceLine> lines{step_with(1, 1, "vote=1" + same),
                                     step_with(2, 2, "vote=2" + same)};
  CHECK(states_text(TraceIndex(lines, 2), failed_check(2, "two votes in a term"), 6) ==
        "state of the running nodes at the check:\n  n1 vote=1 term=7 …\n  n2 vote=2 term=7 …\n");
}

TEST_CASE("nodes in the same state share a line, and a short list counts the other nodes") {
  const std::vector<TraceLine> lines{step_with(1, 1, "x=1"), step_with(2, 2, "x=2"),
                                     step_with(3, 3, "x=1"), step_with(4, 4, "x=4")};
  CHECK(states_text(TraceIndex(lines, 4), failed_check(4), 2) ==
        "state of the running nodes at the check:\n  n1 n3 x=1\n  and 2 more nodes\n");
}

}  // namespace
}  // namespace lockstep::sim::diagnosis
