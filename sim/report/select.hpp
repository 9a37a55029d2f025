// Which steps a page carries when it cannot carry all.
#pragma once

#include <cstddef>
#include <vector>

#include "sim/world/trace/leadership.hpp"
#include "sim/world/trace/step.hpp"

namespace lockstep::sim {

struct SelectionLimits {
  std::size_t max_steps = 0;
  std::size_t max_text = 0;         // bytes
  std::vector<Instant> focus = {};  // as important as a violation
};

// For each line, whether it is a step that the page carries. Chosen in blocks of consecutive lines:
// those around broken rules, then around faults and elections and the start, then from the front.
[[nodiscard]] std::vector<bool> select_steps(const std::vector<TraceLine>& lines,
                                             const Leadership& leadership,
                                             const SelectionLimits& limits);

[[nodiscard]] std::vector<bool> select_latest_steps(const std::vector<TraceLine>& lines,
                                                    std::size_t count);

// A stretch of the run of which the page carries every step.
struct Span {
  Instant from;
  Instant to;
};
[[nodiscard]] std::vector<Span> complete_spans(const std::vector<TraceLine>& lines,
                                               const std::vector<bool>& selected);

}  // namespace lockstep::sim
