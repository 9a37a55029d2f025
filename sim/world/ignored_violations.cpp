#include "sim/world/ignored_violations.hpp"

#include <string>

#include "sim/scenario/ignored_rules.hpp"

namespace lockstep::sim {

void drop_ignored(const Scenario& scenario, std::vector<Violation>& violations) {
  for (const std::string& rule : ignored_rules(scenario))
    std::erase_if(violations, [&](const Violation& one) { return one.rule == rule; });
}

void note_ignored(const Scenario& scenario, Outcome& outcome) {
  for (const std::string& rule : ignored_rules(scenario))
    outcome.reasons.push_back("not checked: " + rule + " (expect.ignore)");
}

}  // namespace lockstep::sim
