#include "sim/report/diagnosis/chain_text.hpp"

#include <doctest/doctest.h>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "sim/report/diagnosis/quorums.hpp"

namespace lockstep::sim::diagnosis {
namespace {

struct WrittenTrace {
  std::vector<TraceLine> lines;

  TracedStep& add(std::uint32_t node, const std::string& text, std::string state,
                  std::vector<std::string> effects = {}) {
    TracedStep step;
    step.number = lines.size() + 1;
    step.node = NodeId(node);
    step.event = text.substr(0, text.find(' '));
    step.text = text;
    step.state = std::move(state);
    step.effects = std::move(effects);
    return std::get<TracedStep>(lines.emplace_back(std::move(step)));
  }
  // At n1.
  void receive(std::uint32_t from, const std::string& message, std::string state,
               std::vector<std::string> effects = {}) {
    TracedStep& step = add(1, "received n" + std::to_string(from) + " " + message, std::move(state),
                           std::move(effects));
    step.from = NodeId(from);
    step.name = message.substr(0, message.find('{'));
  }
  [[nodiscard]] std::string quorum() const {
    const TraceIndex trace(lines, lines.size());
    std::string numbers;
    for (const LinkedStep* step : rest_of_quorum(trace.steps.back()))
      numbers += std::to_string(step->traced.number) + " ";
    return numbers;
  }
  [[nodiscard]] std::string screen(const std::string& rule, std::size_t most_lines) const {
    const TraceIndex trace(lines, lines.size());
    const auto found = explain_violations(trace, {{rule, "it failed", nobody, Instant()}}, rule);
    return chain_text(trace, found.at(0), most_lines).text;
  }
};

TEST_CASE("a quorum has the messages that the node stored, even stale or repeated ones") {
  WrittenTrace run;
  run.add(1, "started []", "votes=0");
  run.receive(2, "vote{round=1}", "votes=1");
  run.receive(3, "vote{round=2}", "votes=1");  // ignored
  run.receive(4, "vote{round=2}", "votes=2");
  run.receive(4, "vote{round=2}", "votes=3", {"notify elected"});
  CHECK(run.quorum() == "4 2 ");
}

TEST_CASE("if the state hides the votes, a quorum has those of the same round") {
  WrittenTrace run;
  run.add(1, "started []", "candidate");
  run.receive(2, "vote{round=1}", "candidate");
  run.receive(3, "vote{round=2}", "candidate");
  run.receive(4, "vote{round=2}", "leader", {"notify elected"});
  CHECK(run.quorum() == "3 ");
}

TEST_CASE("a stall names the operation without a result, and no request of the simulator") {
  WrittenTrace run;
  run.add(1, "requested #7 connected{peer=2}", "x=0").name = "connected";
  run.lines.emplace_back(TracedFault{Instant(), "tell", "get {} n1", {NodeId(1)}, {}});
  run.add(1, "requested #8 get{key=\"a\"}", "x=0", {"answer #8 found"}).name = "get";
  run.add(1, "requested #9 get{key=\"b\"}", "x=0").name = "get";
  const TraceIndex trace(run.lines, 3);
  const auto found = explain_violations(trace, {{"recovery", "any", nobody, Instant()}}, "");
  CHECK(found.at(0).marks.at(0).text == "get{key=\"b\"} begins, and is never answered.");
}

TEST_CASE("a long run keeps to its lines, shows the unusual step, and counts what it leaves out") {
  WrittenTrace run;
  for (std::uint32_t node = 1; node <= 30; ++node) run.add(node, "started []", "count=0 term=5");
  for (std::uint32_t i = 1; i <= 600; ++i) {
    const std::string id = std::to_string(i), term = i % 30 == 0 && i >= 90 ? "2" : "5";
    run.add(1 + i % 30, "requested #" + id + " add", "count=" + id + " term=" + term,
            {"answer #" + id + " done"});
  }
  for (const std::size_t most_lines : {18U, 38U}) {
    const std::string text = run.screen("rule", most_lines);
    CHECK(static_cast<std::size_t>(std::ranges::count(text, '\n')) <= most_lines);
    CHECK(text.find("term=5→2") != std::string::npos);
    CHECK(text.find(" of the 600 operations.") != std::string::npos);
  }
}

}  // namespace
}  // namespace lockstep::sim::diagnosis
