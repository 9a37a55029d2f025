// Scenarios around one that exists.
#include <algorithm>
#include <string>

#include "sim/scenario/fault_limits.hpp"
#include "sim/scenario/generated.hpp"
#include "sim/search/fuzz/draw.hpp"
#include "sim/search/fuzz/fault_model.hpp"
#include "sim/world/random_faults/draw_treason.hpp"
#include "sim/world/random_faults/owed.hpp"
#include "sim/world/random_faults/sketch.hpp"
#include "sim/world/registry.hpp"

namespace lockstep::sim {
namespace {

constexpr const char* around = "around";

// A duration of the fault moved by up to a quarter, or a little.
void move(Dice& dice, Json& text, Duration least, Duration most) {
  const auto before = parse_duration(text.get<std::string>());
  if (!before) return;
  const Duration by = dice.one_in(2)
                          ? dice.duration(Duration(1'000), milliseconds(10))
                          : dice.duration(Duration(1'000), std::max(*before / 4, Duration(2'000)));
  const Duration after = dice.one_in(2) ? *before + by : *before - by;
  text = to_text(std::clamp(after, least, most));
}

void change_fault(Dice& dice, Json& fault, Duration duration) {
  const Duration last = duration - Duration(1);
  if (fault.contains("at") && dice.one_in(2)) move(dice, fault["at"], Duration(0), last);
  if (fault.contains("every") && dice.one_in(3)) move(dice, fault["every"], milliseconds(1), last);
  if (fault.contains("for") && dice.one_in(2)) move(dice, fault["for"], Duration(1), duration * 2);
}

Stage stage_of(Dice& dice, const Scenario& base, const Attacks& attacks) {
  Stage stage;
  stage.nodes = base.nodes;
  stage.kinds = base.kinds;
  stage.clients = base.workload.clients;
  stage.beat = milliseconds(300);
  stage.fifo = base.network.fifo;
  stage.checksum = base.network.checksum;
  stage.roles = targeted_roles(attacks);
  stage.format = base.format;
  if (!attacks.chooses_culprits && survives_treason(attacks)) draw_culprits_for(base, dice, stage);
  return stage;
}

Json extra_fault(Dice& dice, const Scenario& base, const Stage& stage,
                 const std::vector<FaultKind>& kinds) {
  const FaultKind* kind = &dice.pick(kinds);
  while (!kind->on(stage)) kind = &dice.pick(kinds);
  Json fault = Json::object();
  fault["at"] =
      to_text(dice.duration(milliseconds(1), std::max(base.duration * 3 / 4, milliseconds(2))));
  fault[kind->name] = kind->draw(dice, stage);
  if (ending_of(*kind, fault[kind->name]) != Lasts::no)
    fault["for"] = dice.span(milliseconds(1), stage.beat * 8);
  return fault;
}

Json changed_faults(Dice& dice, const Json& faults, const Scenario& base, const Attacks& attacks) {
  Json changed = Json::array();
  for (const Json& fault : faults) {
    if (dice.one_in(8)) continue;
    if (changed.empty() && fault.contains("after") && !fault.contains("when")) continue;
    changed.push_back(fault);
    // A longer run is not a longer phase of faults.
    if (!fault.contains("at") && !fault.contains("random") && !fault.contains("until"))
      changed.back()["until"] = to_text(base.duration);
    if (fault.contains("random") && !fault["random"].contains("until"))
      changed.back()["random"]["until"] = to_text(base.duration);
    change_fault(dice, changed.back(), base.duration);
  }
  if (dice.one_in(3)) return changed;
  const Stage stage = stage_of(dice, base, attacks);
  std::vector<FaultKind> kinds = attacks.survives;
  if (base.limits && base.limits->max_delay)  // which a narrow link could not keep
    std::erase_if(kinds,
                  [](const FaultKind& kind) { return std::string_view(kind.name) == "throttle"; });
  const auto fits = [&](const FaultKind& kind) { return kind.on(stage); };
  if (std::none_of(kinds.begin(), kinds.end(), fits)) return changed;
  for (std::uint32_t more = dice.between(1, 4); more > 0; --more)
    changed.push_back(extra_fault(dice, base, stage, kinds));
  return changed;
}

// What is claimed: rules always, recovery where it is owed, and nothing about what must be seen.
Json claims_of(const Json& scenario, Budget budget) {
  Json expect = scenario.value("expect", Json::object());
  for (const char* key : {"sometimes", "violates", "recovers_within", "steady"}) expect.erase(key);
  for (const char* key : keys_of_run_claims) expect.erase(key);
  if (budget == Budget::none) return expect;
  Json plain = scenario;
  plain.erase("expect");
  if (const auto owed = recovery_owed_within(read_generated(around, plain)))
    expect["recovers_within"] = to_text(*owed);
  return expect;
}

// The scenario's own deadline for progress may be too short for the changed faults.
void renew_progress(Json& scenario, Budget budget) {
  if (!scenario.contains("calm") || scenario["calm"].erase("progress_within") == 0) return;
  const Scenario parsed = read_generated(around, scenario);
  const auto owed = progress_owed_within(parsed);
  if (budget == Budget::none || !owed) return;
  scenario["calm"]["progress_within"] = to_text(*owed);
  scenario["duration"] =
      to_text(std::max(parsed.duration, last_disturbance(parsed).since_start()) + *owed * 2);
}

}  // namespace

Json draw_around(const Json& base, std::uint64_t seed, Budget budget) {
  Dice dice(mix_seed(seed, 0x61726F75));
  Json scenario = base;
  for (const char* key : {"sweep", "until", "edits"}) scenario.erase(key);
  if (scenario.contains("expect")) scenario["expect"].erase("sweep");
  const Scenario before = read_generated(around, scenario);
  scenario["title"] = "Drawn from seed " + std::to_string(seed) + " around: " + before.title;
  scenario["seed"] = seed;
  const Json faults = scenario.value("faults", Json::array());
  const FaultModel model(protocol_named(before.protocol), base);
  scenario["faults"] = changed_faults(dice, faults, before, *model.protocol().attacks);
  scenario = model.confine(std::move(scenario), true);
  const Json expect = claims_of(scenario, budget);
  scenario.erase("expect");
  renew_progress(scenario, budget);
  if (expect.contains("recovers_within")) {
    const Scenario after = read_generated(around, scenario);
    const auto bound = parse_duration(expect["recovers_within"].get<std::string>());
    const Duration needed = last_disturbance(after).since_start() + *bound + milliseconds(1);
    scenario["duration"] = to_text(std::max(after.duration, needed));
  }
  if (!expect.empty()) scenario["expect"] = expect;
  return scenario;
}

}  // namespace lockstep::sim
