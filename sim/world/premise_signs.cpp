#include "sim/world/premise_signs.hpp"

#include <algorithm>

#include "sim/check/history.hpp"
#include "sim/scenario/formats.hpp"
#include "sim/world/check_list.hpp"

namespace lockstep::sim {

void PremiseSigns::add_metrics(const std::vector<std::pair<std::string, double>>& metrics) {
  for (const auto& [name, value] : metrics) add(name, value > 0);
}

void PremiseSigns::add_operations(const std::vector<HistoryOperation>& history) {
  for (const HistoryOperation& operation : history) {
    if (operation.outcome == HistoryOperation::Outcome::ok) {
      add(operation.verb);
    } else {
      expect(operation.verb);
    }
  }
}

PremiseSigns& PremiseSigns::operator+=(const PremiseSigns& more) {
  seen_.insert(more.seen_.begin(), more.seen_.end());
  expected_.insert(more.expected_.begin(), more.expected_.end());
  return *this;
}

bool PremiseSigns::shows(const RulePremise& premise) const {
  return std::ranges::any_of(premise.signs, [&](auto sign) { return seen_.contains(sign); });
}

bool PremiseSigns::expects(const RulePremise& premise) const {
  return premise.is_essential ||
         std::ranges::any_of(premise.signs, [&](auto sign) { return expected_.contains(sign); });
}

void require_premises(const ProtocolFormat& format, const PremiseSigns& signs, CheckList& checks) {
  for (const RuleSpec& rule : format.rule_table) {
    if (!rule.needs_signs() || signs.shows(rule.premise)) continue;
    const std::string name(rule.name);
    if (!signs.expects(rule.premise)) {
      checks.remove(name);
    } else if (checks.is_judged(name)) {
      checks.skipped(name, "there was no " + std::string(rule.premise.text),
                     std::string(rule.premise.remedy));
    }
  }
}

}  // namespace lockstep::sim
