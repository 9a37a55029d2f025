#include "sim/program/fuzz/declared_conditions.hpp"

#include <fmt/format.h>

namespace lockstep::sim {

void declare_conditions(const std::set<std::string>& conditions, NeverSeen::OfRun& run) {
  for (const std::string& name : conditions) run.names.push_back("declared " + name);
}

std::vector<std::string> declared_conditions(const NeverSeen& runs) {
  return runs.seen().value("declared", std::vector<std::string>());
}

std::string declared_conditions_text(const NeverSeen& runs) {
  const std::vector<std::string> all = declared_conditions(runs);
  if (all.empty()) return {};
  const auto seen = runs.seen().value("coverage", std::set<std::string>());
  std::string lines;
  std::size_t met = 0;
  for (const std::string& name : all) {
    if (seen.contains(name)) {
      ++met;
    } else {
      lines += "  never met: " + name + "\n";
    }
  }
  return fmt::format("coverage conditions of the programs: {} of {} met\n{}", met, all.size(),
                     lines);
}

}  // namespace lockstep::sim
