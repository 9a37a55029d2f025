// Shows the sentences of the table of rules (scenario/rule_table.hpp) beside the names in results.
#pragma once

#include <nlohmann/json_fwd.hpp>
#include <string>
#include <vector>

#include "sim/scenario/formats.hpp"
#include "sim/world/check_list.hpp"

namespace lockstep::sim {

// The protocols of a run, a campaign or a sweep. The first that describes a rule is used, and null
// pointers are skipped.
using RuleSources = std::vector<const ProtocolFormat*>;

// Adds the keys "kind" and "sentence" to the object, if the rule has a description.
void describe_rule(const std::string& rule, const RuleSources& sources,
                   nlohmann::ordered_json& object);

// CheckList::json() with these keys.
[[nodiscard]] nlohmann::ordered_json described_checks(const CheckList& checks,
                                                      const RuleSources& sources);

// "  log matching (safety): Two logs ...\n".
[[nodiscard]] std::string rule_line(const RuleSpec& rule);

// For --verbose: a heading, and such a line for each rule that is listed or was violated. Empty if
// none of them has a description.
[[nodiscard]] std::string rule_sentences(const CheckList& checks, const RuleSources& sources,
                                         const std::vector<std::string>& violated = {});

}  // namespace lockstep::sim
