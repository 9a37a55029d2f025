#include "sim/world/rule_descriptions.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>
#include <optional>
#include <set>

#include "sim/scenario/protocol_description.hpp"

namespace lockstep::sim {

// The sentence of a ready-made check, or one that the protocol's author has written.
static std::optional<RuleSpec> declared_rule(const ProtocolFormat& format,
                                             const std::string& rule) {
  if (format.definition == nullptr) return std::nullopt;
  for (const auto& [name, sentence] : format.definition->description().sentences) {
    if (name != rule) continue;
    const bool is_liveness = std::ranges::count(format.liveness_rules, rule) > 0;
    return RuleSpec{name, is_liveness ? RuleKind::liveness : RuleKind::safety, sentence, {}};
  }
  return std::nullopt;
}

static std::optional<RuleSpec> first_description(const std::string& rule,
                                                 const RuleSources& sources) {
  for (const ProtocolFormat* format : sources) {
    if (format == nullptr) continue;
    if (auto declared = declared_rule(*format, rule)) return declared;
    if (const RuleSpec* const found = find_rule(*format, rule)) return *found;
  }
  return std::nullopt;
}

void describe_rule(const std::string& rule, const RuleSources& sources,
                   nlohmann::ordered_json& object) {
  const std::optional<RuleSpec> found = first_description(rule, sources);
  if (!found) return;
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
    if (const auto rule = first_description(name, sources)) lines += rule_line(*rule);
  }
  return lines.empty() ? "" : "rules:\n" + lines;
}

}  // namespace lockstep::sim
