#include "sim/world/rule_descriptions.hpp"

#include <fmt/format.h>

#include <nlohmann/json.hpp>
#include <set>

namespace lockstep::sim {

static const RuleSpec* first_description(const std::string& rule, const RuleSources& sources) {
  for (const ProtocolFormat* format : sources) {
    if (const RuleSpec* const found = format != nullptr ? find_rule(*format, rule) : nullptr)
      return found;
  }
  return nullptr;
}

void describe_rule(const std::string& rule, const RuleSources& sources,
                   nlohmann::ordered_json& object) {
  const RuleSpec* const found = first_description(rule, sources);
  if (found == nullptr) return;
  object["kind"] = std::string(name_of(found->kind));
  object["sentence"] = std::string(found->sentence);
}

nlohmann::ordered_json described_checks(const CheckList& checks, const RuleSources& sources) {
  auto list = checks.json();
  for (auto& item : list) describe_rule(item.at("name").get<std::string>(), sources, item);
  return list;
}

std::string rule_line(const RuleSpec& rule) {
  return fmt::format("  {} ({}): {}\n", rule.name, name_of(rule.kind), rule.sentence);
}

std::string rule_sentences(const CheckList& checks, const RuleSources& sources,
                           const std::vector<std::string>& violated) {
  std::set<std::string> names(violated.begin(), violated.end());
  for (const auto& [name, entry] : checks.entries()) names.insert(name);
  std::string lines;
  for (const std::string& name : names) {
    if (const RuleSpec* const rule = first_description(name, sources)) lines += rule_line(*rule);
  }
  return lines.empty() ? "" : "rules:\n" + lines;
}

}  // namespace lockstep::sim
