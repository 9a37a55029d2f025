#include "sim/program/results/recording.hpp"

#include <algorithm>

#include "sim/world/trace/facts.hpp"
#include "sim/world/trace/program_events.hpp"

namespace lockstep::sim {

bool Recording::changes_role(const TracedStep& step) {
  auto known = std::ranges::lower_bound(shown_, step.node, {}, &Shown::node);
  if (known == shown_.end() || known->node != step.node)
    known = shown_.insert(known, {step.node, "", 0});
  const bool changed = known->role != step.role || known->term != step.term;
  known->role = step.role;
  known->term = step.term;
  return changed;
}

void Recording::operator()(TraceLine&& line) {
  if (const auto* step = std::get_if<TracedStep>(&line)) {
    ++steps_;
    const bool change = changes_role(*step) || changes_groups(*step);
    if (steps_ > most_ && !change && !holds_program_events(step->news)) return;
  } else if (steps_ > most_ && std::holds_alternative<TracedDrop>(line)) {
    return;
  }
  lines_.push_back(std::move(line));
}

}  // namespace lockstep::sim
