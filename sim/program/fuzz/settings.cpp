#include "sim/program/fuzz/settings.hpp"

#include <algorithm>
#include <array>
#include <optional>
#include <utility>

#include "core/base/random.hpp"
#include "sim/hosted/administration/requests.hpp"
#include "sim/program/fuzz/draft_settings.hpp"
#include "sim/scenario/fault_bound.hpp"
#include "sim/scenario/read_draft.hpp"
#include "sim/world/random_faults/draw_treason.hpp"
#include "sim/world/random_faults/owed.hpp"

namespace lockstep::sim {
namespace {

constexpr const char* generated_name = "generated scenario";

struct Deadline {
  const char *part, *key;
  std::optional<Duration> (*owed)(const Scenario&);
};
constexpr Deadline liveness_deadlines[] = {{"expect", "recovers_within", owed_within},
                                           {"calm", "progress_within", progress_owed_within}};

bool overrides_path(const Overrides& overrides, const std::string& path) {
  return std::any_of(overrides.begin(), overrides.end(), [&](const auto& one) {
    return one.first == path || path.starts_with(one.first + ".");
  });
}

// A slower network or a longer timeout delays recovery, or makes it impossible.
void adapt_deadline(Json& json, const Deadline& deadline, const Scenario& before,
                    const Scenario& after, const Overrides& overrides) {
  const std::string part = deadline.part, key = deadline.key;
  if (!json.contains(part) || !json[part].contains(key)) return;
  Duration bound = *parse_duration(json[part][key].get<std::string>());
  if (!overrides_path(overrides, part + "." + key)) {
    const auto owed = deadline.owed(after);
    if (owed == deadline.owed(before)) return;
    if (!owed) {
      json[part].erase(key);
      json[part].erase("steady");
      return;
    }
    if (*owed <= bound) return;
    bound = *owed;
    json[part][key] = to_text(bound);
  } else if (part == "expect" && !leaves_enough(after)) {  // no correct protocol could recover
    json[part].erase(key);
    json[part].erase("steady");
    return;
  }
  if (!overrides_path(overrides, "duration"))
    json["duration"] = to_text(*parse_duration(json["duration"].get<std::string>()) + bound);
}

// A generator chooses this deadline for its own faults and network, and no formula gives another.
void drop_health_deadline(Json& json, const Scenario& before, const Scenario& after,
                          const Overrides& overrides) {
  static const Json::json_pointer place("/setup/system/healthy_within");
  if (!json.contains(place) || overrides_path(overrides, "setup.system.healthy_within")) return;
  const bool changes_conditions = std::ranges::any_of(overrides, [](const auto& one) {
    return std::ranges::any_of(
        std::array{"faults", "down", "network", "disk", "servers", "processors"},
        [&](const char* key) { return one.first.starts_with(key); });
  });
  if (changes_conditions || owed_within(after) != owed_within(before))
    json[place.parent_pointer()].erase(place.back());
}

// Faults, quorums and initial logs are generated for a particular number of nodes.
bool has_other_size(const Json& scenario, const Overrides& overrides) {
  const auto differs = [&](const std::string& path, const Json& generated) {
    const auto last = std::find_if(overrides.rbegin(), overrides.rend(),
                                   [&](const auto& one) { return one.first == path; });
    return last != overrides.rend() && last->second != generated.dump();
  };
  const Json kinds = scenario.value("kinds", Json::object());
  for (const auto& [name, count] : kinds.items()) {
    if (differs("kinds." + name, count)) return true;
  }
  // The requests that change the voters are generated for the initial ones.
  const auto voters = [](const Json& config) {
    return config.contains(hosted::initial_voters) ? config[hosted::initial_voters] : Json();
  };
  for (const auto& [path, value] : overrides) {
    if (path == "config" &&
        voters(Json::parse(value, nullptr, false)) != voters(scenario.value("config", Json())))
      return true;
  }
  return differs("nodes", scenario.value("nodes", Json(3)));
}

// Such assertions, as in the scenarios with uneven links, hold only with the generated values.
bool has_generated_assertions(const Json& scenario) {
  const Json expect = scenario.value("expect", Json::object());
  return std::any_of(std::begin(keys_of_run_claims), std::end(keys_of_run_claims),
                     [&](const char* key) { return expect.contains(key); });
}

// The generated traitors and the fixed ones may be too many together.
bool adds_too_many_traitors(const Draft& draft, const Overrides& overrides) {
  const auto names_traitors = [](const auto& one) {
    return one.first.starts_with("twins") || one.first.starts_with("adversary") ||
           one.first.starts_with("rounds");
  };
  if (std::ranges::none_of(overrides, names_traitors)) return false;
  const Scenario after = read_overridden(generated_name, draft, overrides).scenario;
  return !FaultBound(after).allows(traitors_in(after)) &&
         traitors_in(read_draft(generated_name, draft)).size() > 0;
}

Draft with_settings(Draft draft, const CampaignSettings& settings) {
  if (!settings.overrides.empty()) {
    auto [changed, after] = read_overridden(generated_name, draft, settings.overrides);
    const Scenario before = read_draft(generated_name, draft);
    if (has_stakes(*after.format) && !FaultBound(after).allows(traitors_in(after)) &&
        FaultBound(before).allows(traitors_in(before))) {
      throw ScenarioError(
          generated_name, {}, "config",
          "the fixed values give the traitors too much stake; write them in the file");
    }
    draft = std::move(changed);
    draft.settings["duration"] = to_text(after.duration);
    for (const Deadline& deadline : liveness_deadlines)
      adapt_deadline(draft.settings, deadline, before, after, settings.overrides);
    drop_health_deadline(draft.settings, before, after, settings.overrides);
  }
  if (!settings.ignored.empty()) draft.settings["expect"]["ignore"] = settings.ignored;
  return draft;
}

}  // namespace

void adapt_deadlines(Draft& changed, const Draft& original) {
  const Scenario before = read_draft(generated_name, original);
  const Scenario after = read_draft(generated_name, changed);
  for (const Deadline& deadline : liveness_deadlines)
    adapt_deadline(changed.settings, deadline, before, after, {});
}

Json with_adapted_deadlines(Json changed, const Json& original) {
  if (changed == original) return changed;
  Draft draft = draft_of(std::move(changed));
  adapt_deadlines(draft, draft_of(original));
  return written_scenario(std::move(draft));
}

bool CampaignSettings::changes_runs() const {
  return std::ranges::any_of(overrides, [](const auto& one) {
    return !one.first.starts_with("expect.") || one.first == "expect.recovers_within";
  });
}

Json CampaignSettings::apply(Json scenario) const {
  return written_scenario(with_settings(draft_of(std::move(scenario)), *this));
}

Json CampaignSettings::draw(std::uint64_t seed,
                            const std::function<Json(std::uint64_t)>& generate) const {
  return written_scenario(
      draw_with_settings(*this, seed, [&](std::uint64_t one) { return draft_of(generate(one)); }));
}

Draft draw_with_settings(const CampaignSettings& settings, std::uint64_t seed,
                         const std::function<Draft(std::uint64_t)>& generate) {
  const Overrides& overrides = settings.overrides;
  const unsigned attempts = settings.attempts;
  if (overrides.empty()) return with_settings(generate(seed), settings);
  std::optional<ScenarioError> refusal;
  for (unsigned attempt = 0; attempt < attempts; ++attempt) {
    try {
      // 53 bits are exact in every reader of JSON.
      Draft draft = generate(attempt == 0 ? seed : mix_seed(seed, attempt) >> 11);
      if (has_other_size(draft.settings, overrides)) continue;
      if (has_generated_assertions(draft.settings) && settings.changes_runs()) continue;
      // The fixed ones alone may be too many, on purpose.
      if (attempt + 1 < attempts && adds_too_many_traitors(draft, overrides)) continue;
      return with_settings(std::move(draft), settings);
    } catch (const ScenarioError& error) {
      if (!refusal) refusal = error;
    }
  }
  throw refusal.value_or(ScenarioError(
      generated_name, {}, "nodes",
      "the fuzzer generates no clusters of this size; pass a scenario to --from, or change "
      "min_nodes and max_nodes if the protocol is your own (set by --set)"));
}

}  // namespace lockstep::sim
