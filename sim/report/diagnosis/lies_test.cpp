#include <doctest/doctest.h>

#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "sim/report/diagnosis/chain_text.hpp"
#include "sim/report/diagnosis/explanation.hpp"
#include "sim/report/diagnosis/trace_index.hpp"

namespace lockstep::sim::diagnosis {
namespace {

// A trace in which n4 is faulty.
struct LyingRun {
  std::vector<TraceLine> lines;

  TracedStep& step(std::uint32_t node, const std::string& event, std::uint64_t message = 0) {
    TracedStep made;
    made.number = lines.size() + 1;
    made.node = NodeId(node);
    made.event = event;
    made.message = message;
    made.state = event == "adversary" ? "" : "idle";
    return std::get<TracedStep>(lines.emplace_back(std::move(made)));
  }
  void send(std::uint64_t id, std::uint32_t to, std::string original, std::string sent) {
    std::get<TracedStep>(lines.back())
        .sent.push_back({id, NodeId(to), "vote", {}, "", std::move(original), std::move(sent)});
  }
  void act_on(std::uint32_t node, std::uint64_t message) {
    step(node, "received", message).effects = {"send"};
  }
  // The violation blames the latest step, if it is one of `node`.
  std::string explain(const std::string& rule, NodeId node) {
    const std::uint64_t steps = lines.size();
    lines.push_back(TracedViolation{Instant(), steps, node, rule, "", std::vector<NamedNotice>()});
    const TraceIndex trace(lines, steps);
    return chain_text(trace, explain_violations(trace, {}, "").at(0), 38).text;
  }
};

std::string lies_in(const std::string& text) {
  return text.substr(0, text.find("state of the running nodes")).substr(text.find("  ! step"));
}

TEST_CASE("lies are ordered by their influence on the failing step") {
  LyingRun run;
  run.step(1, "started");
  run.step(4, "started");
  run.send(1, 2, "vote{1}", "vote{2}");
  run.send(2, 3, "vote{1}", "vote{2}");
  run.act_on(2, 1);
  run.send(3, 1, "", "");
  run.step(4, "adversary");
  run.send(4, 1, "", "vote{3}");
  run.send(5, 3, "", "vote{4}");
  run.step(4, "timer_fired");
  run.send(6, 1, "vote{5}", "");
  run.step(1, "received", 4);
  run.act_on(3, 5);
  run.act_on(1, 3);
  const std::string text = run.explain("agreement", NodeId(1));
  CHECK(lies_in(text) ==
        "  ! step 2: n4 altered a message to n2 n3\n"
        "      original: vote{1}\n"
        "      sent:     vote{2}\n"
        "  ! step 5: n4 omitted a message to n1\n"
        "      original: vote{5}\n"
        "  ! step 4: n4 composed a message to n1\n"
        "      sent:     vote{3}\n"
        "  ! step 4: n4 composed a message to n3 (may be unrelated)\n"
        "      sent:     vote{4}\n");
  CHECK(text.find("  !      4    0.000 s  n4 adversary\n") != std::string::npos);
  const TraceIndex trace(run.lines, 8);
  CHECK(trace.find(5)->previous == trace.find(2));
}

TEST_CASE("a lack of progress shows the latest lies and the first, and counts the others") {
  LyingRun run;
  for (std::uint64_t i = 1; i <= 9; ++i) {
    run.step(4, "timer_fired");
    run.send(i, 1, "vote", "");
  }
  const std::string text = lies_in(run.explain("progress", nobody));
  CHECK(text.starts_with("  ! step 9: n4 omitted"));
  CHECK(
      text.ends_with("  ! step 5: n4 omitted a message to n1\n"
                     "      original: vote\n"
                     "  ! step 1: n4 omitted a message to n1 (the first lie of the run)\n"
                     "      original: vote\n"
                     "  3 more left out; see \"Altered messages\" in the report\n"));
}

TEST_CASE("a long lie is cut so that it shows the difference") {
  LyingRun run;
  const std::string padding(500, 'x');
  run.step(4, "started");
  run.send(1, 1, "vote{" + padding + " value=1 " + padding, "vote{" + padding + " value=2 ");
  run.act_on(1, 1);
  const std::string text = lies_in(run.explain("agreement", NodeId(1)));
  CHECK(text.find("x value=1 x") < text.find("sent:     vote{x"));
  CHECK(text.ends_with("x value=2 \n"));
  CHECK(text.size() < 400);
}

}  // namespace
}  // namespace lockstep::sim::diagnosis
