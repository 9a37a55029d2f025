#include "sim/world/remarks.hpp"

#include <doctest/doctest.h>

#include <nlohmann/json.hpp>
#include <string>
#include <vector>

#include "sim/world/outcome.hpp"
#include "sim/world/run_remarks.hpp"

namespace lockstep::sim {
namespace {

constexpr RemarkKind sample_note{"a_note", Severity::note}, sample_warning{"b_warning"};
using RemarkTexts = std::vector<std::string>;

TEST_CASE("remarks add up in any order, and survive JSON") {
  Remarks first, second;
  first.add(sample_note, "7 were late", "n1");
  first.add(sample_note, "a repetition", "n1");
  first.add(sample_warning, "it is odd");
  second.add(sample_note, "3 were late", "n1");
  second.add(sample_note, "1 was late", "n2");
  CHECK(first.lines() == RemarkTexts{"warning: it is odd", "note: 7 were late"});
  CHECK(first.contains(sample_warning));
  CHECK(!second.contains(sample_warning));

  Remarks sum = first;
  sum += second;
  CHECK((sum == (second += first)));
  CHECK(sum.lines(5) == RemarkTexts{"warning: in 1 of 5 runs, it is odd",
                                    "note: in 2 of 5 runs, 3 were late",
                                    "note: in 1 of 5 runs, 1 was late"});
  CHECK(runs_with(sum, sample_note) == 3);
  CHECK((Remarks::from_json(sum.json()) == sum));
  CHECK(in_runs(first, 0).lines(5) == first.lines());
}

TEST_CASE("a kind with ever new subjects neither grows nor displaces another kind") {
  Remarks rising, falling;
  for (int run = 0; run < 300; ++run) {
    Remarks one, other;
    one.add(sample_note, "text", std::to_string(run));
    other.add(sample_note, "text", std::to_string(299 - run));
    one.add(sample_warning, "text");
    other.add(sample_warning, "text");
    rising += one;
    falling += other;
  }
  CHECK(rising.entries().size() == 101);
  CHECK(runs_with(rising, sample_warning) == 300);
  CHECK((rising == falling));
}

TEST_CASE("the warnings of a protocol that knows no kinds become remarks, each once") {
  Outcome outcome;
  outcome.protocol_warnings = {"n1 is odd", "n2 is odd", "only listed"};
  outcome.reasons = {"a reason", "warning: n1 is odd", "note: only printed"};
  outcome.remarks.add(sample_warning, "typed");
  conclude_remarks(outcome);
  const RemarkTexts warnings{"typed", "n1 is odd", "n2 is odd", "only listed"};
  CHECK(outcome.protocol_warnings == warnings);
  CHECK(outcome.reasons == RemarkTexts{"a reason", "warning: typed", "warning: n1 is odd",
                                       "warning: n2 is odd", "warning: only listed",
                                       "note: only printed"});

  Remarks of_another_run;
  add_by_text(untyped_warning, "n13 is odd", of_another_run);
  CHECK((outcome.remarks += of_another_run).entries().size() == 5);
}

}  // namespace
}  // namespace lockstep::sim
