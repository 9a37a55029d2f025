#include "sim/scenario/ignored_rules.hpp"

#include <algorithm>

#include "sim/scenario/document.hpp"
#include "sim/scenario/formats.hpp"
#include "sim/scenario/scenario.hpp"
#include "sim/scenario/suggest.hpp"

namespace lockstep::sim {

std::string why_not_ignorable(const ProtocolFormat& format, const std::string& rule) {
  if (std::find(format.rules.begin(), format.rules.end(), rule) == format.rules.end())
    return format.name + " has no rule " + in_quotes(rule) + "; " + suggestion(rule, format.rules);
  const bool ends_run = rule == "internal check" || rule == "machine failure" ||
                        rule == "message storm" || rule == "malformed reply" ||
                        format.name == "maelstrom";
  if (!ends_run) return {};
  return in_quotes(rule) + " cannot be ignored, because its violation ends the run; leave it out";
}

std::vector<std::string> ignored_rules(const Scenario& scenario) {
  std::vector<std::string> rules;
  if (scenario.resolved.find("ignore\"") == std::string::npos) return rules;
  Json json = Json::parse(scenario.resolved);
  for (const Json& rule : json["expect"]["ignore"]) rules.push_back(rule.get<std::string>());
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
