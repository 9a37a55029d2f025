#include "sim/search/fuzz/shrink_care.hpp"

#include <algorithm>

#include "sim/scenario/generated.hpp"
#include "sim/search/fuzz/shrink.hpp"
#include "sim/world/random_faults/owed.hpp"
#include "sim/world/registry.hpp"

namespace lockstep::sim {
namespace {

// The bound that is owed by the like of it, and a run just long enough for that.
void claim_what_is_owed(Json& scenario, Json like) {
  try {
    like["duration"] = "1000 h";
    like["until"]["recovered_for"] = "1 s";  // otherwise the history would be refused as too long
    const Scenario parsed = read_generated("shrunk", like);
    const auto owed = owed_within(parsed);
    if (!owed) return;
    const auto up = [](Duration d) { return seconds(d.ns() / 1'000'000'000 + 1); };
    const Duration bound = up(*owed);
    Duration calm = last_disturbance(parsed).since_start();
    // A hosted protocol's liveness conditions wait for the last operation too.
    if (const auto& stop = parsed.workload.stop; stop && parsed.format->definition)
      calm = stop->since_start() + parsed.workload.timeout;
    scenario["expect"]["recovers_within"] = to_text(bound);
    scenario["duration"] = to_text(up(calm + bound * (parsed.expect.steady ? 2 : 1)));
  } catch (const ScenarioError&) {
    return;  // it is refused where it is tried
  }
}

bool enough_is_left(const Json& scenario) {
  try {
    return leaves_enough(read_generated("shrunk", scenario));
  } catch (const ScenarioError&) {
    return false;
  }
}

Json guarded(Json scenario) {
  for (const char* key : {"pre_vote", "sticky", "check_quorum", "check_disk"}) {
    if (scenario.contains("config")) scenario["config"].erase(key);
  }
  return scenario;
}

bool is_judged_after_recovery(const RuleSpec& rule) {
  return rule.timing == RuleTiming::quiet || rule.uses_deadline;
}

}  // namespace

bool claims_what_is_owed(const Json& scenario) {
  try {
    const Scenario parsed = read_generated("shrunk", scenario);
    const auto& claimed = parsed.expect.recovers_within;
    if (!claimed) return true;
    const auto owed = owed_within(parsed);
    return owed && *owed <= *claimed;
  } catch (const ScenarioError&) {
    return false;
  }
}

bool rests_on_recovery(std::string_view rule) {
  if (has_timing(rule, RuleTiming::recovery)) return true;
  return std::ranges::any_of(protocols(), [&](const Protocol& protocol) {
    return std::ranges::any_of(protocol.format.rule_table, [&](const RuleSpec& row) {
      return row.name == rule && is_judged_after_recovery(row);
    });
  });
}

bool rests_on_recovery(const Json& scenario, std::string_view rule) {
  const std::string named = scenario.value("protocol", "");
  for (const Protocol& protocol : protocols()) {
    const ProtocolFormat& format = protocol.format;
    if (named != (format.program.empty() ? format.name : format.program)) continue;
    const auto& own = format.liveness_rules;
    if (std::find(own.begin(), own.end(), rule) != own.end()) return true;
    if (has_timing(rule, RuleTiming::recovery)) return true;
    if (const RuleSpec* const row = find_rule(format, rule)) return is_judged_after_recovery(*row);
    if (format.definition != nullptr) return false;
  }
  // A protocol without a table may have borrowed a rule's name from a built-in one.
  return rests_on_recovery(rule);
}

bool bears(const Json& scenario, Care care) {
  if (care == Care::owed) return claims_what_is_owed(scenario);
  if (care == Care::guarded) return claims_what_is_owed(guarded(scenario));
  return care == Care::none || enough_is_left(scenario);
}

void claim(Json& scenario, Care care) {
  if (care == Care::owed) claim_what_is_owed(scenario, scenario);
  if (care == Care::guarded) claim_what_is_owed(scenario, guarded(scenario));
}

Care care_for(const Json& scenario, bool recovery) {
  if (!recovery) return Care::none;
  for (const Care care : {Care::owed, Care::guarded}) {
    Json claimed = scenario;
    claim(claimed, care);
    if (bears(claimed, care)) return care;
  }
  // Clients that ask for nothing in time would pass for no progress.
  return scenario.contains("workload") ? Care::owed : Care::enough;
}

}  // namespace lockstep::sim
