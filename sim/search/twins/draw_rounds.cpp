#include "sim/search/twins/draw_rounds.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <numeric>

#include "sim/scenario/fault_bound.hpp"
#include "sim/scenario/generated.hpp"
#include "sim/scenario/read_draft.hpp"
#include "sim/search/fuzz/draw_draft.hpp"
#include "sim/search/twins/twins_space.hpp"
#include "sim/world/byzantine/declaration.hpp"
#include "sim/world/random_faults/draw_adversary.hpp"
#include "sim/world/random_faults/draw_treason.hpp"
#include "sim/world/random_faults/owed.hpp"

namespace lockstep::sim {
namespace {

constexpr std::uint64_t rounds_stream = 0x726F756E;

// Settings under which the protocol makes progress, in a cluster that tolerates a faulty node.
std::optional<DraftSketch> draw_tolerant_cluster(const Protocol& protocol, std::uint64_t seed) {
  for (std::uint64_t attempt = 0; attempt < 100; ++attempt) {
    Sketch sketch(mix_seed(seed, rounds_stream, attempt));
    draw_cluster(sketch, protocol, seed);
    if (!protocol.attacks->chooses_culprits) draw_culprits(sketch.dice, sketch.stage);
    if (has_culprits(sketch.stage)) return DraftSketch(std::move(sketch));
  }
  return std::nullopt;
}

// Adds a workload, and leaves enough time for the rounds and for progress after them.
void add_workload(DraftSketch& sketch, const Attacks& attacks, std::uint32_t rounds,
                  Budget budget) {
  Json& scenario = sketch.scenario;
  scenario.erase("until");  // it would not wait for the rounds
  if (scenario.contains("network")) scenario["network"].erase("loss");
  const Duration beat = sketch.stage.beat, faulty = beat * 4 * (rounds + 1);
  sketch.still = true;
  sketch.calm = beat * 2;
  sketch.begin_faults();
  draft_workload(sketch, attacks);
  if (sketch.faults.empty()) scenario.erase("faults");
  if (attacks.linearizable) scenario["expect"]["linearizable"] = true;
  scenario["calm"]["after"] = to_text(beat * 2);
  scenario["duration"] = to_text(faulty);
  if (budget == Budget::none) return;
  if (const auto owed = progress_owed_within(read_draft("drawn", scenario, sketch.faults))) {
    scenario["calm"]["progress_within"] = to_text(*owed);
    scenario["duration"] = to_text(faulty + *owed * (rounds + 1));
  }
}

// Keeps the cluster, workload and timed faults of a scenario file, and its faulty nodes.
DraftSketch sketch_from(const Json& base, std::uint64_t seed, Budget budget, bool has_partitions) {
  Sketch sketch(mix_seed(seed, rounds_stream));
  Json& scenario = sketch.scenario = base;
  for (const char* key : {"sweep", "until", "rounds", "why"}) scenario.erase(key);
  if (scenario.contains("expect")) {
    for (const char* key : {"sweep", "sometimes", "violates", "recovers_within", "steady"})
      scenario["expect"].erase(key);
    for (const char* key : keys_of_run_claims) scenario["expect"].erase(key);
  }
  // Without `after`, a partition never heals.
  if (scenario.contains("calm") &&
      (budget == Budget::none || (has_partitions && !scenario["calm"].contains("after"))))
    scenario["calm"].erase("progress_within");
  scenario["seed"] = seed;
  const Scenario parsed = read_generated("--from", scenario);
  sketch.stage.nodes = parsed.nodes;
  sketch.stage.clients = parsed.workload.clients;
  sketch.stage.format = parsed.format;
  draw_culprits_for(parsed, sketch.dice, sketch.stage);
  return DraftSketch(std::move(sketch));
}

std::vector<std::uint32_t> draw_some_rounds(Dice& dice, std::uint32_t count, std::uint32_t rounds) {
  std::vector<std::uint32_t> chosen(rounds);
  std::iota(chosen.begin(), chosen.end(), 0);
  dice.shuffle(chosen);
  chosen.resize(count);
  return chosen;
}

Json draw_round_partition(Dice& dice, std::uint32_t nodes) {
  std::vector<Json> groups;
  while (groups.size() < 2) {
    groups.assign(dice.pick({2U, 2U, 3U}), Json::array());
    for (std::uint32_t node = 1; node <= nodes; ++node)
      groups[dice.below(static_cast<std::uint32_t>(groups.size()))].push_back(node_name(node));
    std::erase(groups, Json::array());
  }
  return groups;
}

void add_byzzfuzz_rounds(Sketch& sketch, const ByzzFuzz& bounds) {
  Dice& dice = sketch.dice;
  const auto& messages = sketch.stage.format->messages;
  std::vector<Json> rounds(bounds.rounds, Json::object());
  for (const std::uint32_t round : draw_some_rounds(dice, bounds.partitioned, bounds.rounds)) {
    const Json partition = draw_round_partition(dice, sketch.stage.nodes);
    // In a round of several phases, a partition may begin after the first one.
    const bool whole = dice.one_in(2);
    for (const MessageFormat& message : messages) {
      if (!whole && dice.one_in(3)) rounds[round]["phases"][message.name] = partition;
    }
    if (rounds[round].empty()) rounds[round]["partition"] = partition;
  }
  for (const std::uint32_t round : draw_some_rounds(dice, bounds.changed, bounds.rounds))
    rounds[round]["changes"] = draw_small_changes(dice, sketch.stage);
  while (!rounds.empty() && rounds.back().empty()) rounds.pop_back();
  if (!rounds.empty()) sketch.scenario["rounds"] = rounds;
  sketch.scenario["title"] =
      fmt::format("ByzzFuzz with c = {}, d = {}, r = {}, from seed {}", bounds.changed,
                  bounds.partitioned, bounds.rounds, sketch.scenario["seed"].dump());
}

// The twins are the first nodes.
std::uint32_t most_twins(const Stage& stage) {
  const FaultBound bound(*stage.format, stage.config, stage.nodes);
  Reach twins{{1}};
  while (bound.allows(twins)) twins.nodes.insert(twins.size() + 1);
  return twins.size() - 1;
}

void add_twins_rounds(Sketch& sketch, std::uint32_t rounds, bool may_separate, std::uint64_t seed) {
  using Leaders = TwinsSweep::Leaders;
  Dice& dice = sketch.dice;
  const ProtocolFormat& format = *sketch.stage.format;
  TwinsSweep settings{.nodes = sketch.stage.nodes,
                      .twins = most_twins(sketch.stage),
                      .rounds = rounds,
                      .leaders = Leaders::unchanged,
                      .sample = 1};
  settings.partitions = dice.pick({1U, 2U, 2U, 2U, 2U, 3U});
  settings.is_static = dice.one_in(3);
  if (format.byzantine->has_leaders) settings.leaders = dice.pick({Leaders::twins, Leaders::all});
  if (!format.messages.empty() && dice.one_in(3))
    settings.phases = {dice.pick(format.messages).name};
  settings.restarts = dice.one_in(3);
  if (!may_separate) {
    settings.partitions = 1;
    settings.phases.clear();
  }
  const TwinsSpace space(settings);
  sketch.scenario = space.scenario(sketch.scenario, space.index_of(0, seed));
  sketch.scenario["title"] = fmt::format("Twins, from seed {}", seed);
}

// Partitions make the nodes change their leader, and so send the messages that have certificates.
void add_composing_rounds(Sketch& sketch, std::uint32_t rounds, bool may_separate) {
  Dice& dice = sketch.dice;
  add_byzzfuzz_rounds(sketch,
                      {0, may_separate ? dice.between(0, std::min(rounds, 2U)) : 0, rounds});
  draw_faulty_leader(sketch);
  add_composing_traitors(sketch, sketch.stage.beat);
  if (dice.one_in(2))
    sketch.scenario["adversary"]["from"] = dice.span(milliseconds(1), sketch.stage.beat * 4);
  sketch.scenario["title"] = "Composed messages, from seed " + sketch.scenario["seed"].dump();
}

}  // namespace

Json draw_byzzfuzz(const Protocol& protocol, const std::optional<Json>& base,
                   const ByzzFuzz& bounds, std::uint64_t seed, Budget budget) {
  auto sketch = base ? sketch_from(*base, seed, budget, bounds.partitioned > 0)
                     : draw_tolerant_cluster(protocol, seed);
  if (!sketch || !has_culprits(sketch->stage)) {
    throw ScenarioError(protocol.format.name, {}, "nodes",
                        "the cluster has no room for the faulty node that ByzzFuzz needs; pass a "
                        "scenario with more nodes to --from");
  }
  if (!base) add_workload(*sketch, *protocol.attacks, bounds.rounds, budget);
  add_byzzfuzz_rounds(*sketch, bounds);
  return written_scenario(sketch->release());
}

Json draw_by_any_method(const Protocol& protocol, std::uint64_t seed, Budget budget) {
  return written_scenario(draft_by_any_method(protocol, seed, budget));
}

Draft draft_by_any_method(const Protocol& protocol, std::uint64_t seed, Budget budget) {
  const Attacks& attacks = *protocol.attacks;
  const bool byzzfuzz = seed % 4 == 1 && find_kind(attacks, FaultType::traitor->key) != nullptr;
  const bool twins = seed % 4 == 3 && find_kind(attacks, FaultType::twins->key) != nullptr;
  const bool composes = seed % 8 == 2 && find_kind(attacks, FaultType::traitor->key) != nullptr;
  const bool by_rounds =
      protocol.format.byzantine && !attacks.chooses_culprits && (byzzfuzz || twins || composes);
  auto sketch = by_rounds ? draw_tolerant_cluster(protocol, seed) : std::nullopt;
  if (!sketch || (composes && !can_compose(sketch->stage, attacks)) ||
      (twins && most_twins(sketch->stage) == 0))
    return draft_scenario_for(protocol, seed, budget);
  const bool may_separate =
      protocol.format.byzantine->has_rounds && tolerates_round_partitions(protocol.format, attacks);
  Dice& dice = sketch->dice;
  const std::uint32_t rounds = dice.pick({1U, 2U, 3U, 4U, 7U, 10U});
  add_workload(*sketch, attacks, rounds, budget);
  if (twins) {
    add_twins_rounds(*sketch, rounds, may_separate, seed);
  } else if (composes) {
    add_composing_rounds(*sketch, rounds, may_separate);
  } else {
    const std::uint32_t changed = dice.between(1, rounds);
    const std::uint32_t partitioned = dice.between(0, may_separate ? std::min(rounds, 2U) : 0);
    add_byzzfuzz_rounds(*sketch, {changed, partitioned, rounds});
  }
  return sketch->release();
}

}  // namespace lockstep::sim
