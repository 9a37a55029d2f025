#include "sim/search/fuzz/draw.hpp"

#include <algorithm>
#include <cmath>
#include <string>

#include "sim/scenario/fault_bound.hpp"
#include "sim/scenario/protocol_description.hpp"
#include "sim/scenario/read_draft.hpp"
#include "sim/search/fuzz/declared_limits.hpp"
#include "sim/search/fuzz/draw_draft.hpp"
#include "sim/world/random_faults/draw_treason.hpp"
#include "sim/world/random_faults/owed.hpp"
#include "sim/world/random_faults/sketch.hpp"
#include "sim/world/registry.hpp"

namespace lockstep::sim {
namespace {

constexpr std::int64_t beats_after_faults = 8;  // unless liveness needs longer
constexpr const char* drawn_name = "drawn";     // the name of a scenario that is no file yet

void draw_down(Sketch& sketch) {
  if (!sketch.dice.one_in(10)) return;
  Json down = Json::array();
  for (std::uint32_t n = 1; n <= sketch.stage.nodes; ++n) {
    if (sketch.dice.one_in(2)) down.push_back("n" + std::to_string(n));
  }
  if (!down.empty()) sketch.scenario["down"] = down;
}

void draw_parts(DraftSketch& sketch, const Attacks& attacks) {
  if (sketch.still) return;
  const bool treason = !attacks.chooses_culprits && survives_treason(attacks);
  if (treason && !has_culprits(sketch.stage) && !sketch.dice.one_in(4))
    draw_culprits(sketch.dice, sketch.stage);
  draw_down(sketch);
  draft_faults(sketch, attacks);
  draft_workload(sketch, attacks);
}

// The liveness conditions of a hosted protocol are checked only once its clients are silent.
// Without such conditions, nothing is left to check after a client has been served.
void end_hosted_workload(Sketch& sketch, const Scenario& parsed, Duration bound) {
  Json& scenario = sketch.scenario;
  if (!parsed.format->liveness_rules.empty()) {
    const Duration stop = parse_duration(scenario["duration"].get<std::string>()).value();
    scenario["workload"]["stop"] = to_text(stop);
    scenario["duration"] = to_text(stop + parsed.workload.timeout + bound + sketch.stage.beat * 2);
  } else if (!scenario.contains("calm")) {
    scenario["until"]["recovered_for"] = to_text(sketch.stage.beat * 4);
  }
}

// A protocol that bounds its clocks relies on them. Too small a safety margin shows only if some
// clocks are at one limit and the others at the other limit, for as long as other faults strike.
void draw_clocks_at_limits(DraftSketch& sketch, const Attacks& attacks) {
  const auto& definition = sketch.stage.format->definition;
  if (!definition || find_kind(attacks, FaultType::clock->key) == nullptr ||
      sketch.calm <= Duration(0))
    return;
  const hosted::Fuzzing& limits = definition->description().fuzzing;
  const std::int64_t ppm = std::llround(limits.max_drift.value_or(0) * 1e6);
  const Duration skew = limits.max_skew.value_or(Duration(0));
  const Duration lead = std::min(skew, limits.max_jump.value_or(skew));
  if ((ppm == 0 && lead == Duration(0)) || sketch.dice.one_in(2)) return;
  const bool drifts = ppm > 0 && (lead == Duration(0) || sketch.dice.one_in(2));
  DraftFaults clocks;
  for (std::uint32_t n = 1; n <= sketch.stage.nodes; ++n) {
    const bool ahead = sketch.dice.one_in(2);
    if (!drifts && !ahead) continue;
    Parameters clock = Parameters().who(node_name(n));
    drifts ? clock.with("drift", std::to_string(ahead ? ppm : -ppm) + " ppm")
           : clock.with("jump", to_text(lead));
    clocks.push_back(DraftFault::at(Duration(0), FaultType::clock, std::move(clock)));
    if (drifts) clocks.back().set(FaultKey::length, sketch.calm);
  }
  sketch.scenario["faults"] = Json::array();
  sketch.faults.insert(sketch.faults.begin(), clocks.begin(), clocks.end());
}

// Nothing can happen if all nodes begin down and no fault starts one.
void start_some_node(DraftSketch& sketch) {
  Json& scenario = sketch.scenario;
  if (!scenario.contains("down") || scenario["down"].size() < sketch.stage.nodes) return;
  for (const DraftFault& fault : sketch.faults) {
    if (fault.is(FaultType::restart) && fault.has(FaultKey::at)) return;
  }
  scenario.erase("down");
}

// Requires the liveness that the protocol owes, and makes the run long enough for it.
void add_deadlines(DraftSketch& sketch, const Attacks& attacks, Json& expect) {
  Json& scenario = sketch.scenario;
  const Duration beat = sketch.stage.beat;
  const Scenario parsed = read_draft(drawn_name, scenario, sketch.faults);
  const auto owed = sketch.owes ? recovery_owed_within(parsed) : std::nullopt;
  Duration rest = beat * beats_after_faults;
  if (owed) {
    const Duration whole(owed->ns() / 1'000'000 * 1'000'000 + 1'000'000);
    expect["recovers_within"] = to_text(whole);
    rest = whole + beat;
    if (attacks.judged_after != nullptr) rest = rest + attacks.judged_after(parsed);
    // Where everybody sees everybody again, a leader stays without any protection.
    const bool steady =
        attacks.keeps_leader && (sketch.restless ? sketch.guarded : !sketch.dice.one_in(4));
    if (steady) {
      expect["steady"] = true;
      rest = whole + beat * 30;
    } else if (attacks.keeps_leader) {
      scenario["until"]["recovered_for"] = to_text(beat * 8);
    }
  }
  if (const auto progress = sketch.owes ? progress_owed_within(parsed) : std::nullopt) {
    scenario["calm"]["progress_within"] = to_text(*progress);
    if (owed) scenario["calm"]["stop"] = false;
    rest = std::max(rest, *progress + beat);
  }
  Duration faults_end = sketch.calm;
  if (owed || scenario.contains("calm"))
    faults_end = std::max(faults_end, last_disturbance(parsed).since_start());
  scenario["duration"] = to_text(faults_end + rest);
  if (owed && parsed.format->definition && parsed.workload.clients > 0)
    end_hosted_workload(sketch, parsed, *owed);
}

}  // namespace

void add_expectations(Sketch& sketch, const Attacks& attacks) {
  through_draft(sketch, [&](DraftSketch& typed) { draft_expectations(typed, attacks); });
}

void draft_expectations(DraftSketch& sketch, const Attacks& attacks) {
  start_some_node(sketch);
  Json& scenario = sketch.scenario;
  const Duration beat = sketch.stage.beat;
  // Long enough for every end of a fault, so that what is owed does not depend on it.
  scenario["duration"] = to_text(sketch.calm + beat * 100);
  // A scenario that has its limits continues an earlier run, whose beginning must not change.
  if (!scenario.contains("limits")) draw_clocks_at_limits(sketch, attacks);
  add_declared_limits(scenario, sketch.faults, *sketch.stage.format);
  Json expect = Json::object();
  if (attacks.linearizable) expect["linearizable"] = !sketch.loses_writes;
  // A run that waits for nothing need not be read to know its length.
  if (sketch.owes || scenario.contains("calm")) {
    add_deadlines(sketch, attacks, expect);
  } else {
    scenario["duration"] = to_text(sketch.calm + beat * beats_after_faults);
  }
  if (!expect.empty()) scenario["expect"] = std::move(expect);
}

Json in_reading_order(Json scenario) {
  static constexpr std::string_view first_keys[] = {
      "format",   "title",     "why",    "source",   "protocol", "nodes",  "kinds",
      "topology", "down",      "seed",   "duration", "until",    "budget", "limits",
      "network",  "disk",      "config", "setup",    "workload", "faults", "twins",
      "rounds",   "adversary", "calm",   "expect"};
  Json ordered = Json::object();
  if (scenario.is_null()) return ordered;
  auto &members = scenario.get_ref<Json::object_t&>(), &moved = ordered.get_ref<Json::object_t&>();
  moved.reserve(members.size() + 2);
  for (const std::string_view first : first_keys) {
    for (auto& [key, value] : members) {
      if (key == first) moved.emplace_back(key, std::move(value));
    }
  }
  for (auto& [key, value] : members) {
    if (moved.size() < members.size() && std::ranges::count(first_keys, key) == 0)
      moved.emplace_back(key, std::move(value));
  }
  return ordered;
}

Draft in_reading_order(Draft draft) {
  draft.settings = in_reading_order(std::move(draft.settings));
  return draft;
}

void draw_cluster(Sketch& sketch, const Protocol& protocol, std::uint64_t seed) {
  check(protocol.attacks.has_value(), "the fuzzer knows how to attack it");
  const ProtocolFormat& format = protocol.format;
  Stage& stage = sketch.stage;
  sketch.scenario["format"] = 1;
  sketch.scenario.get_ref<Json::object_t&>().reserve(24);  // growing would copy the values
  sketch.scenario["title"] = "Drawn from seed " + std::to_string(seed);
  sketch.scenario["protocol"] = format.program.empty() ? format.name : format.program;
  sketch.scenario["seed"] = seed;
  stage.nodes = static_cast<std::uint32_t>(sketch.dice.weighted({0, 1, 1, 8, 2, 8, 1, 2}));
  sketch.scenario["nodes"] = stage.nodes;
  if (format.has_clients && protocol.attacks->draws_clients)
    stage.clients = sketch.dice.between(1, 5);
  stage.format = &format;
  stage.beat = milliseconds(300);
  stage.roles = targeted_roles(*protocol.attacks);
  if (protocol.attacks->draw_settings != nullptr) protocol.attacks->draw_settings(sketch);
  if (!has_stakes(format)) return;
  Json config = sketch.scenario.value("config", Json::object());
  if (!protocol.attacks->fixed_config.empty())
    config.update(Json::parse(protocol.attacks->fixed_config));
  stage.config = config.dump();
}

std::vector<std::string_view> targeted_roles(const Attacks& attacks) {
  return attacks.roles.empty() ? std::vector<std::string_view>{"random"} : attacks.roles;
}

Json draw_scenario(std::string_view protocol, std::uint64_t seed, Budget budget) {
  return draw_scenario_for(protocol_named(protocol), seed, budget);
}

Json draw_scenario_for(const Protocol& protocol, std::uint64_t seed, Budget budget) {
  return written_scenario(draft_scenario_for(protocol, seed, budget));
}

Draft draft_scenario_for(const Protocol& protocol, std::uint64_t seed, Budget budget) {
  DraftSketch sketch(mix_seed(seed, 0x66757A7A));  // unrelated to the run's own streams
  sketch.owes = budget == Budget::majority && !sketch.dice.one_in(5);
  draw_cluster(sketch, protocol, seed);
  sketch.take(draft_of(std::move(sketch.scenario)));  // the settings may bring their own faults
  draw_parts(sketch, *protocol.attacks);
  draft_expectations(sketch, *protocol.attacks);
  return in_reading_order(sketch.release());
}

}  // namespace lockstep::sim
