// What protocols share that are made of others, their sides.
#pragma once

#include <algorithm>
#include <vector>

#include "core/base/check.hpp"
#include "sim/scenario/rule_table.hpp"
#include "sim/scenario/scenario.hpp"

namespace lockstep::sim {

// The scenario as a side alone would have it: its part of config and setup as the whole.
[[nodiscard]] Scenario side_of(const Scenario& scenario, const char* side);

// For a rule that one protocol checks with the checker of another.
[[nodiscard]] inline RuleSpec row_of(const RuleTable& table, std::string_view name) {
  const auto found = std::ranges::find(table, name, &RuleSpec::name);
  check(found != table.end(), "a protocol borrows only rules that exist");
  return *found;
}

template <class T>
std::vector<T> united(std::vector<T> all, const std::vector<T>& more) {
  for (const T& one : more) {
    if (std::find(all.begin(), all.end(), one) == all.end()) all.push_back(one);
  }
  return all;
}

}  // namespace lockstep::sim
