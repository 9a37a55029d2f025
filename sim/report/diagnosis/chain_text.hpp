// The explanation of a violation for the terminal.
#pragma once

#include <cstddef>
#include <string>

#include "sim/report/diagnosis/explanation.hpp"
#include "sim/report/diagnosis/trace_index.hpp"

namespace lockstep::sim::diagnosis {

struct ChainText {
  std::string text;
  bool has_all_operations = false;  // of clients and of the scenario, up to the violation
};

// The steps that most likely caused the violation, the marks, the lies and the circumstances.
// Stays within `most_lines`, unless the marks alone need more.
[[nodiscard]] ChainText chain_text(const TraceIndex& trace, const ExplainedViolation& found,
                                   std::size_t most_lines);

}  // namespace lockstep::sim::diagnosis
