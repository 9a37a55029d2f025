#include "sim/program/run/causal_chain.hpp"

#include "sim/report/diagnosis/chain_text.hpp"
#include "sim/report/diagnosis/circumstances.hpp"
#include "sim/report/diagnosis/program_moments.hpp"

namespace lockstep::sim {

std::string causal_chain(const Scenario& scenario, const Recording& recording,
                         const Outcome& outcome) {
  if (outcome.violations.empty()) return {};
  const diagnosis::TraceIndex trace(recording.lines(), recording.steps_total());
  const auto explained =
      diagnosis::explain_violations(trace, outcome.violations, scenario.expect.violates);
  const std::string moments =
      diagnosis::moments_text(explained.front().violation, recording.lines(), outcome.history);
  if (!moments.empty()) return moments;
  return diagnosis::chain_text(trace, explained.front()) +
         diagnosis::lost_messages_text(trace, explained.front()) +
         diagnosis::notices_text(trace, explained.front()) +
         diagnosis::states_text(trace, explained.front());
}

}  // namespace lockstep::sim
