#include "sim/scenario/ignored_rules.hpp"

#include <algorithm>

#include "sim/scenario/document.hpp"
#include "sim/scenario/formats.hpp"
#include "sim/scenario/program_files.hpp"
#include "sim/scenario/scenario.hpp"
#include "sim/scenario/suggest.hpp"

namespace lockstep::sim {

namespace {

// "raft *" stands for all rules whose names begin with "raft ".
std::vector<std::string> rules_matching(const ProtocolFormat& format, const std::string& pattern) {
  std::vector<std::string> rules;
  if (!pattern.ends_with(" *")) return rules;
  for (const std::string& rule : format.rules) {
    if (rule.starts_with(pattern.substr(0, pattern.size() - 1)) && !rule.ends_with(" *") &&
        why_not_ignorable(format, rule).empty())
      rules.push_back(rule);
  }
  return rules;
}

}  // namespace

std::string why_not_ignorable(const ProtocolFormat& format, const std::string& rule) {
  if (!rules_matching(format, rule).empty()) return {};
  if (std::find(format.rules.begin(), format.rules.end(), rule) == format.rules.end())
    return format.name + " has no rule " + in_quotes(rule) + "; " + suggestion(rule, format.rules);
  const bool ends_run = has_timing(rule, RuleTiming::guard) || format.name == "maelstrom" ||
                        (runs_programs(format) && (rule == "server stuck" || rule == "restart"));
  if (!ends_run) return {};
  return in_quotes(rule) + " cannot be ignored, because its violation ends the run; leave it out";
}

std::vector<std::string> ignored_rules(const Scenario& scenario) {
  std::vector<std::string> rules;
  for (const std::string& rule : scenario.ignore) {
    auto matches = scenario.format ? rules_matching(*scenario.format, rule) : decltype(rules)();
    if (matches.empty()) matches.push_back(rule);
    rules.insert(rules.end(), matches.begin(), matches.end());
  }
  return rules;
}

bool is_ignored(const Scenario& scenario, std::string_view rule) {
  const auto rules = ignored_rules(scenario);
  return std::find(rules.begin(), rules.end(), rule) != rules.end();
}

std::string ignored_suffix(const std::vector<std::string>& rules) {
  std::string text;
  for (const std::string& rule : rules) text += (text.empty() ? "  ignored: " : ", ") + rule;
  return text;
}

}  // namespace lockstep::sim
