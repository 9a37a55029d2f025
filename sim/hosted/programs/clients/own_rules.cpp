#include "sim/hosted/programs/clients/own_rules.hpp"

#include <algorithm>

namespace lockstep::sim::programs {

void list_exercised_rules(const ClientContext& context,
                          const std::map<std::string, SuccessCount>& by_verb, CheckList& checks) {
  const ClientSettings& client = context.settings;
  for (const std::string& rule : client.rules) {
    const auto named_verbs = client.exercised_by.find(rule);
    bool is_used = false;
    bool is_exercised = std::ranges::count(context.violations, rule, &Violation::rule) > 0;
    for (const std::string& verb : verbs_of_workload(context.scenario.workload)) {
      if (named_verbs != client.exercised_by.end() &&
          std::ranges::count(named_verbs->second, verb) == 0)
        continue;
      const auto count = by_verb.find(verb);
      is_used = true;
      if (count != by_verb.end() && count->second.ok > count->second.local) is_exercised = true;
    }
    if (is_exercised) {
      checks.judged(rule);
    } else if (is_used) {
      checks.skipped(rule, "no operation that exercises the client's rule succeeded at a server",
                     "check the client, or make the faults milder");
    }
  }
}

}  // namespace lockstep::sim::programs
