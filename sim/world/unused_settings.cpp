#include "sim/world/unused_settings.hpp"

#include <algorithm>
#include <string>
#include <vector>

#include "sim/scenario/document.hpp"
#include "sim/scenario/scenario.hpp"
#include "sim/scenario/suggest.hpp"
#include "sim/world/fabric/platform_config.hpp"
#include "sim/world/outcome.hpp"
#include "sim/world/utilisation.hpp"

namespace lockstep::sim {

void warn_of_unused_settings(const Scenario& scenario, Outcome& outcome) {
  if (const std::string& platform = scenario.network.platform; !platform.empty()) {
    for (const std::string& warning : read_platform_config(platform).warnings)
      outcome.reasons.push_back("warning: " + warning);
  }
  if (scenario.doubled.empty() || !outcome.utilisation) return;
  std::vector<std::string> titles;
  for (const ResourceUse& use : outcome.utilisation->resources) titles.push_back(title_of(use));
  for (const std::string& name : scenario.doubled) {
    if (std::ranges::count(titles, name) > 0) continue;
    outcome.reasons.push_back("warning: doubled: the run used no resource " + in_quotes(name) +
                              "; " + suggestion(name, titles));
  }
}

}  // namespace lockstep::sim
