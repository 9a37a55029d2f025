// The part of a page's data that only runs of whole programs have; js/46_programs.js reads it.
#pragma once

#include <vector>

#include "sim/report/columns.hpp"
#include "sim/report/diagnosis/explanation.hpp"
#include "sim/report/diagnosis/program_moments.hpp"
#include "sim/report/report.hpp"
#include "sim/report/rows.hpp"
#include "sim/report/select.hpp"

namespace lockstep::sim {

class ProgramTimeline {
 public:
  // If the run is one of whole programs, moments replace the marked steps in `explained`.
  ProgramTimeline(const ReportInput& input, std::vector<diagnosis::ExplainedViolation>& explained);

  // The steps of programs are packets, of which a page carries only those near the moments.
  void restrict(SelectionLimits& limits) const;

  // The trace of programs omits idle steps, which must not look like gaps in the page.
  void join(std::vector<Span>& spans, const std::vector<bool>& selected) const;

  // "programs"; nothing for other runs.
  void write(Members& page, StringTable& strings, const Rows& rows) const;

 private:
  const ReportInput& input_;
  std::vector<ProgramEvent> events_;
  std::vector<std::vector<diagnosis::Moment>> moments_;  // of each explanation
  std::vector<Instant> focus_;
};

}  // namespace lockstep::sim
