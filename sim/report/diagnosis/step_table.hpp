// A growing selection of steps, as lines for the terminal. Steps share a line if they are alike and
// no step between them depends on their order.
#pragma once

#include <cstddef>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "sim/report/diagnosis/explanation.hpp"
#include "sim/report/diagnosis/likely_causes.hpp"
#include "sim/report/diagnosis/step_context.hpp"
#include "sim/report/diagnosis/trace_index.hpp"

namespace lockstep::sim::diagnosis {

class StepTable {
 public:
  // The arguments must outlive the table.
  StepTable(const TraceIndex& trace, const RunContext& context, const ExplainedViolation& found)
      : trace_(trace), context_(context), found_(found) {}

  // Does nothing if the table would then have more than `most_lines`.
  void add(const StepGroup& group, std::size_t most_lines);
  [[nodiscard]] bool has(const LinkedStep& step) const { return steps_.contains(step.line); }
  // In the order of the run, with the latest crashes of the steps' nodes.
  [[nodiscard]] std::string text() const;

 private:
  // The steps of a line, in the order of the run. The line stands at the place of the last one.
  using Row = std::vector<const LinkedStep*>;

  [[nodiscard]] std::vector<Row> rows() const;
  [[nodiscard]] std::vector<const NodeCrash*> crashes() const;
  [[nodiscard]] char letter_of(const LinkedStep& step) const;
  [[nodiscard]] bool continues(const Row& earlier, const Row& later) const;
  [[nodiscard]] bool is_alike(const Row& earlier, const Row& later) const;
  [[nodiscard]] const std::string& description(const Row& row) const;

  const TraceIndex& trace_;
  const RunContext& context_;
  const ExplainedViolation& found_;
  std::map<std::size_t, const LinkedStep*> steps_;  // by line of the trace
  std::set<const LinkedStep*> collected_;           // the earlier messages of quorums
  mutable std::map<Row, std::string> descriptions_;
  mutable std::map<const LinkedStep*, std::string> messages_;
};

}  // namespace lockstep::sim::diagnosis
