// The table of the rules of the ready-made checks.
#pragma once

#include <span>
#include <string_view>

namespace lockstep::hosted {

struct ReadyMadeRule {
  std::string_view check, word;  // the rule's name is the check's name followed by this word
  std::string_view sentence;
  std::string_view premise = {};  // a notice that the rule needs besides the check's first one
};

[[nodiscard]] std::span<const ReadyMadeRule> ready_made_rules();
// REQUIRES: the table has the rule.
[[nodiscard]] const ReadyMadeRule& ready_made_rule(std::string_view check_kind,
                                                   std::string_view word);

}  // namespace lockstep::hosted
