#include <doctest/doctest.h>

#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "sim/report/diagnosis/explanation.hpp"
#include "sim/report/diagnosis/trace_index.hpp"
#include "sim/report/diagnosis/trace_text.hpp"

namespace lockstep::sim::diagnosis {
namespace {

TracedStep made_step(std::uint64_t number, std::uint32_t node, const std::string& text,
                     std::vector<std::string> effects = {}) {
  TracedStep step;
  step.number = number;
  step.node = NodeId(node);
  step.event = text.substr(0, text.find(' '));
  step.text = text;
  step.effects = std::move(effects);
  return step;
}

TEST_CASE("the states of built-in, C++ and Python protocols split into fields") {
  CHECK(field_value("leader term=2", "") == "leader");
  CHECK(field_value("node{wait=5 ms vote={term=1 for=2} term=3}", "wait") == "5 ms");
  CHECK(field_value("node{wait=5 ms vote={term=1 for=2} term=3}", "term") == "3");
  CHECK(field_value(R"(a='x b=1' c="\" b=2" b=3)", "b") == "3");
  CHECK(field_value("a={1:Put(key='cut...} b=3", "b") == "3");
  CHECK(changed_fields("a=1 b=2 gone=0", "a=1 b=3 added=0").size() == 3);
}

TEST_CASE("only the IDs of a scenario's requests are abbreviated") {
  CHECK(with_short_request_ids("#18446742974197923842 7 18446744073709551615") ==
        "#r2 7 18446744073709551615");
}

TEST_CASE("a crash interrupts the unconfirmed writes, which are unknown after a gap") {
  std::vector<TraceLine> lines{
      made_step(1, 1, "started []", {"persist [a{x=1 y=2} b ... 20 items]", "persist [c]"}),
      made_step(2, 1, "persisted 20"), TracedFault{Instant(), "crash", "", {NodeId(1)}, {}},
      made_step(3, 1, "started []")};
  {
    const TraceIndex whole(lines, 3);
    CHECK(whole.crashes.at(0).unconfirmed == std::vector<std::string_view>{"[c]"});
    CHECK(whole.crashes.at(0).restarted == whole.find(3));
    CHECK(whole.find(2)->trigger == whole.find(1));
  }
  lines.erase(lines.begin() + 1);
  const TraceIndex partial(lines, 3);
  CHECK(partial.crashes.at(0).last == nullptr);
  CHECK(partial.crashes.at(0).unconfirmed.empty());
}

TEST_CASE("each duplicate of a request gets its own reply") {
  const std::vector<TraceLine> lines{
      made_step(1, 2, "requested #1 get"), made_step(2, 1, "requested #1 add"),
      made_step(3, 1, "requested #1 add", {"answer #1 one", "answer #1 two"})};
  const TraceIndex trace(lines, 3);
  CHECK(trace.exchanges.at(0).answered == nullptr);
  CHECK(trace.exchanges.at(1).reply == "one");
  CHECK(trace.exchanges.at(2).reply == "two");
}

TEST_CASE("the marked operations are those that the violation lists, whatever its text says") {
  const NodeId client(client_base + 1);
  std::vector<TraceLine> lines{
      made_step(1, client.value(), "requested #0 put", {"answer #0 done"}),
      made_step(2, client.value(), "requested #1 get", {"answer #1 absent"}),
      TracedViolation{Instant(), 0, nobody, "linearizability", "#1 c1 put cannot be linearized"}};
  std::get<TracedStep>(lines[1]).at = Instant(5);
  const auto last_mark = [&](const NamedOperation& named) {
    std::get<TracedViolation>(lines.back()).operations = {named};
    const TraceIndex trace(lines, 2);
    const MarkedStep mark = explain_violations(trace, {}, "").at(0).marks.back();
    return std::to_string(mark.step->traced.number) + mark.text.substr(mark.text.find('.'));
  };
  CHECK(last_mark({2, client, "get", Instant(5), Instant(5), {}, true}) ==
        "2. The check rejects this result.");
  CHECK(last_mark({2, client, "get", Instant(5), Instant(5)}) ==
        "2. This is #2, one of the operations that conflict.");
}

TEST_CASE("the other decision is the one of the named node and slot") {
  const std::vector<TraceLine> lines{
      made_step(1, 1, "", {"notify decided{slot=2 value=7}"}),
      made_step(2, 1, "", {"notify decided{slot=7 value=2}"}),
      made_step(3, 3, "", {"notify decided{slot=2 value=7}"}),
      made_step(4, 2, "", {"notify decided{slot=2 value=5}"}),
      TracedViolation{Instant(), 4, NodeId(2), "agreement",
                      "n2 decided 5 for slot 2, but n1 had decided 7"}};
  const TraceIndex trace(lines, 4);
  const auto marks = explain_violations(trace, {}, "").at(0).marks;
  REQUIRE(marks.size() == 2);
  CHECK(marks[0].step == trace.find(1));
  CHECK(marks[0].inferred);
  CHECK_FALSE(marks[1].inferred);
}

TEST_CASE("an author's check marks the notices that it names, and nothing else") {
  std::vector<TraceLine> lines{
      made_step(1, 1, "", {"notify decided{value=7}", "notify decided{value=8}"}),
      made_step(2, 1, "", {"notify decided_again{value=7}"}),
      made_step(3, 3, "", {"notify decided{value=7}"}),
      made_step(4, 1, "", {"notify decided{value=7}"}),
      made_step(5, 1, "", {"notify decided{value=7}"}),
      made_step(6, 2, "", {"notify decided{value=5}"}),
      TracedViolation{Instant(), 6, NodeId(2), "agreement", "n2 decided 5, but n1 decided 7"}};
  std::get<TracedStep>(lines[4]).second_copy = true;
  const auto marks_for = [&](std::vector<NamedNotice> named) {
    std::get<TracedViolation>(lines.back()).notices = std::move(named);
    const TraceIndex trace(lines, 6);
    const auto explained = explain_violations(trace, {}, "");
    std::string marks;
    for (const MarkedStep& mark : explained.at(0).marks) {
      CHECK_FALSE(mark.inferred);
      marks += std::to_string(mark.step->traced.number) + " " + mark.text + " ";
    }
    return marks + explained.at(0).note;
  };
  CHECK(marks_for({}) == "6 The check fails after this step. ");
  CHECK(marks_for({{NodeId(2), "decided", 0}, {NodeId(1), "decided", 2}}) ==
        "1 Emits decided{value=7}. 6 Emits decided{value=5}. The check fails after this step. ");
  const std::string lacks =
      "6 The check fails after this step. The trace lacks a notice that the check names. ";
  CHECK(marks_for({{NodeId(1), "decided", 3}}) == lacks);
  lines.erase(lines.begin() + 3);
  CHECK(marks_for({{NodeId(1), "decided", 0}}) == lacks);
}

TEST_CASE("a check of the whole cluster does not blame the latest step") {
  const std::vector<TraceLine> lines{made_step(1, 1, "started []"),
                                     TracedViolation{Instant(), 1, nobody, "first", "failed"}};
  const TraceIndex trace(lines, 1);
  const auto all = explain_violations(trace, {{"expected", "", nobody, Instant()}}, "expected");
  REQUIRE(all.size() == 2);
  CHECK(all[0].violation.rule == "expected");
  CHECK(all[1].marks.empty());
}

}  // namespace
}  // namespace lockstep::sim::diagnosis
