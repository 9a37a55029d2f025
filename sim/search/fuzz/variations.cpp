#include "sim/search/fuzz/variations.hpp"

#include <algorithm>
#include <string>
#include <utility>

#include "sim/scenario/fault_limits.hpp"
#include "sim/scenario/read_draft.hpp"
#include "sim/world/random_faults/draw_treason.hpp"
#include "sim/world/random_faults/owed.hpp"
#include "sim/world/random_faults/sketch.hpp"
#include "sim/world/registry.hpp"

namespace lockstep::sim {
namespace {

constexpr const char* around = "around";

// A duration of the fault moved by up to a quarter, or a little.
void move_time(Dice& dice, DraftFault& fault, FaultKey key, Duration least, Duration most) {
  const auto before = fault.time(key);
  if (!before) return;
  const Duration by = dice.one_in(2)
                          ? dice.duration(Duration(1'000), milliseconds(10))
                          : dice.duration(Duration(1'000), std::max(*before / 4, Duration(2'000)));
  const Duration after = dice.one_in(2) ? *before + by : *before - by;
  fault.set(key, std::clamp(after, least, most));
}

void change_fault(Dice& dice, DraftFault& fault, Duration duration) {
  using enum FaultKey;
  const Duration last = duration - Duration(1);
  if (fault.has(at) && dice.one_in(2)) move_time(dice, fault, at, Duration(0), last);
  if (fault.has(every) && dice.one_in(3)) move_time(dice, fault, every, milliseconds(1), last);
  if (fault.has(length) && dice.one_in(2))
    move_time(dice, fault, length, Duration(1), duration * 2);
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

DraftFault extra_fault(Dice& dice, const Scenario& base, const Stage& stage,
                       const std::vector<FaultKind>& kinds) {
  const FaultKind* kind = &dice.pick(kinds);
  while (!kind->on(stage)) kind = &dice.pick(kinds);
  DraftFault fault = DraftFault::at(
      dice.duration(milliseconds(1), std::max(base.duration * 3 / 4, milliseconds(2))));
  fault.set_action(kind->name, Parameters(kind->draw(dice, stage)));
  if (ending_of(*kind, fault.parameters()) != Lasts::no)
    fault.set(FaultKey::length, dice.duration(milliseconds(1), stage.beat * 8));
  return fault;
}

DraftFaults changed_faults(Dice& dice, const DraftFaults& faults, const Scenario& base,
                           const Attacks& attacks) {
  DraftFaults changed;
  for (const DraftFault& fault : faults) {
    if (dice.one_in(8)) continue;
    if (changed.empty() && fault.is_sequel()) continue;
    changed.push_back(fault);
    // A longer run is not a longer phase of faults.
    if (!fault.has(FaultKey::at) && !fault.has(FaultKey::until))
      changed.back().set(FaultKey::until, base.duration);
    change_fault(dice, changed.back(), base.duration);
  }
  if (dice.one_in(3)) return changed;
  const Stage stage = stage_of(dice, base, attacks);
  std::vector<FaultKind> kinds = attacks.survives;
  if (base.limits && base.limits->max_delay)  // which a narrow link could not keep
    std::erase_if(kinds,
                  [](const FaultKind& kind) { return kind.name == FaultType::throttle->key; });
  const auto fits = [&](const FaultKind& kind) { return kind.on(stage); };
  if (std::none_of(kinds.begin(), kinds.end(), fits)) return changed;
  for (std::uint32_t more = dice.between(1, 4); more > 0; --more)
    changed.push_back(extra_fault(dice, base, stage, kinds));
  return changed;
}

// What is claimed: rules always, recovery where it is owed, and nothing about what must be seen.
Json claims_of(const Draft& draft, Budget budget) {
  Json expect = draft.settings.value("expect", Json::object());
  for (const char* key : {"sometimes", "violates", "recovers_within", "steady"}) expect.erase(key);
  for (const char* key : keys_of_run_claims) expect.erase(key);
  if (budget == Budget::none) return expect;
  Json plain = draft.settings;
  plain.erase("expect");
  if (const auto owed = recovery_owed_within(read_draft(around, plain, draft.faults)))
    expect["recovers_within"] = to_text(*owed);
  return expect;
}

// The scenario's own deadline for progress may be too short for the changed faults.
void renew_progress(Draft& draft, Budget budget) {
  Json& scenario = draft.settings;
  if (!scenario.contains("calm") || scenario["calm"].erase("progress_within") == 0) return;
  const Scenario parsed = read_draft(around, draft);
  const auto owed = progress_owed_within(parsed);
  if (budget == Budget::none || !owed) return;
  scenario["calm"]["progress_within"] = to_text(*owed);
  scenario["duration"] =
      to_text(std::max(parsed.duration, last_disturbance(parsed).since_start()) + *owed * 2);
}

Draft without_sweep_and_edits(Json scenario) {
  for (const char* key : {"sweep", "until", "edits"}) scenario.erase(key);
  if (scenario.contains("expect")) scenario["expect"].erase("sweep");
  return draft_of(std::move(scenario));
}

}  // namespace

Variations::Variations(const Json& base)
    : base_(without_sweep_and_edits(base)),
      parsed_(read_draft(around, base_)),
      model_(protocol_named(parsed_.protocol), base) {}

Draft Variations::draw(std::uint64_t seed, Budget budget) const {
  Dice dice(mix_seed(seed, 0x61726F75));
  Draft draft{base_.settings,
              changed_faults(dice, base_.faults, parsed_, *model_.protocol().attacks)};
  Json& scenario = draft.settings;
  scenario["title"] = "Drawn from seed " + std::to_string(seed) + " around: " + parsed_.title;
  scenario["seed"] = seed;
  scenario["faults"] = Json::array();
  model_.confine(draft, true);
  const Json expect = claims_of(draft, budget);
  scenario.erase("expect");
  renew_progress(draft, budget);
  if (expect.contains("recovers_within")) {
    const Scenario after = read_draft(around, draft);
    const auto bound = parse_duration(expect["recovers_within"].get<std::string>());
    const Duration needed = last_disturbance(after).since_start() + *bound + milliseconds(1);
    scenario["duration"] = to_text(std::max(after.duration, needed));
  }
  if (!expect.empty()) scenario["expect"] = expect;
  return draft;
}

Json draw_around(const Json& base, std::uint64_t seed, Budget budget) {
  return written_scenario(Variations(base).draw(seed, budget));
}

}  // namespace lockstep::sim
