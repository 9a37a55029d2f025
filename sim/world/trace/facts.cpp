#include "sim/world/trace/facts.hpp"

#include <algorithm>

namespace lockstep::sim {

bool Facts::set(std::string_view name, Values values) {
  const auto known = current_.find(name);
  if (known != current_.end() && known->second == values) return false;
  changes_.push_back({std::string(name), values, false});
  current_.insert_or_assign(std::string(name), std::move(values));
  return true;
}

void Facts::add_event(std::string_view name, Values values) {
  changes_.push_back({std::string(name), std::move(values), true});
}

const TracedFact* find_fact(const TracedStep& step, std::string_view name) {
  for (const TracedFact& fact : step.facts) {
    if (fact.name == name) return &fact;
  }
  return nullptr;
}

bool changes_groups(const TracedStep& step) {
  return find_fact(step, leads_fact) != nullptr || find_fact(step, group_names_fact) != nullptr;
}

void inherit_facts(const TracedStep& earlier, TracedStep& next) {
  for (const TracedFact& fact : earlier.facts) {
    if (!fact.is_event && find_fact(next, fact.name) == nullptr) next.facts.push_back(fact);
  }
}

}  // namespace lockstep::sim
