// What the checks of a journal come to.
#pragma once

#include <algorithm>
#include <cstdint>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "sim/check/history.hpp"
#include "sim/world/premise_signs.hpp"

namespace lockstep::sim::store {

struct Findings {
  std::vector<Violation> violations;  // the first of each rule: the others follow in its wake
  std::set<std::string> witnesses;
  std::string undecided;           // why a search gave up; empty: none did
  std::uint64_t searched = 0;      // calls for which an order was found
  std::uint64_t dependencies = 0;  // between transactions on lists, real time aside
  std::uint64_t changes_told = 0;
  PremiseSigns signs = {};

  void broke(const char* rule, std::string text, Instant at) {
    const auto is_same = [rule](const Violation& one) { return one.rule == rule; };
    if (std::none_of(violations.begin(), violations.end(), is_same))
      violations.push_back({rule, std::move(text), nobody, at});
  }
};

[[nodiscard]] inline std::string cited(const std::string& text) {
  constexpr std::size_t shown = 60;
  return '"' + (text.size() > shown ? "…" + text.substr(text.size() - shown) : text) + '"';
}

}  // namespace lockstep::sim::store
