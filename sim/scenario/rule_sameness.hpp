// When two violations of one rule count as the same failure. This is a column of the tables of
// Lockstep's own rules. It is not a member of RuleSpec, because that struct is installed.
#pragma once

#include <cstdint>
#include <string_view>
#include <vector>

#include "sim/scenario/rule_table.hpp"

namespace lockstep::sim {

enum class Sameness : std::uint8_t {
  // Always. The details are chance, or quote operations and states that change while shrinking.
  by_rule,
  // If the texts differ only in numbers, nodes and quoted values, and so come from the same check.
  by_pattern,
  // If code has failed with the same Violation::cause, whatever its message and its event.
  by_cause
};

struct RuleRow {
  RuleSpec spec;
  Sameness sameness = Sameness::by_pattern;
};
using RuleRows = std::vector<RuleRow>;

// `format` may be null. The checks of a user's protocol are not in any table; the caller must look
// for them first.
[[nodiscard]] Sameness sameness_in_tables(const ProtocolFormat* format, std::string_view rule);

}  // namespace lockstep::sim
