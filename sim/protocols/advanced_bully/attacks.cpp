// How the advanced Bully election is attacked: what a random cluster is made of, what it survives,
// and what it owes.
#include "sim/protocols/advanced_bully/attacks.hpp"

#include <algorithm>
#include <vector>

#include "sim/protocols/advanced_bully/format.hpp"
#include "sim/protocols/advanced_bully/progress.hpp"
#include "sim/scenario/capacities.hpp"
#include "sim/scenario/fault_estimates.hpp"
#include "sim/world/fabric/fabric.hpp"
#include "sim/world/random_faults/draw_members.hpp"
#include "sim/world/random_faults/draw_treason.hpp"
#include "sim/world/random_faults/sketch.hpp"

namespace lockstep::sim {
namespace {

void draw_quorum(Sketch& sketch, Json& config) {
  Dice& dice = sketch.dice;
  const std::uint32_t nodes = sketch.stage.nodes;
  if (nodes < 4 || dice.one_in(3)) {
    config["quorum"] = "majority";
    return;
  }
  if (dice.one_in(2)) return draw_culprits(dice, sketch.stage);
  if (!dice.one_in(4)) return;
  config["f"] = 0;  // with weights of all kinds no faulty node is too heavy
  Json weights = Json::array();
  for (std::uint32_t n = 0; n < nodes; ++n) weights.push_back(dice.between(1, 20));
  config["weights"] = weights;
}

void draw_advanced_bully_settings(Sketch& sketch) {
  Dice& dice = sketch.dice;
  sketch.stage.nodes = dice.pick({3u, 4u, 4u, 4u, 5u, 7u});
  sketch.scenario["nodes"] = sketch.stage.nodes;
  Json config = Json::object();
  draw_quorum(sketch, config);
  const Duration heartbeat = dice.duration(milliseconds(20), milliseconds(200));
  const Duration silence = heartbeat * dice.between(3, 6);
  const Duration answer = dice.duration(heartbeat, heartbeat * 3);
  const Duration lease = silence * dice.between(1, 3) + heartbeat;
  config["heartbeat"] = to_text(heartbeat);
  config["election_timeout"] = to_text(silence);
  config["answer_timeout"] = to_text(answer);
  config["coordinator_timeout"] = to_text(answer * dice.between(2, 4));
  config["lease"] = to_text(lease);
  config["renew_every"] = to_text(std::max(heartbeat, lease / dice.between(3, 6)));
  config["min_office"] = to_text(silence * dice.between(0, 4));
  config["cool_down"] = to_text(silence * dice.between(1, 4));
  config["hysteresis"] = dice.pick({20, 100, 300});
  if (!dice.one_in(4)) config["id_weight"] = 0;
  if (dice.one_in(2)) config["predicts"] = false;
  if (dice.one_in(4)) config["adapts_weights"] = false;
  sketch.stage.beat = silence;
  draw_rosters(sketch, config);
  sketch.stage.disks_are_named = config.contains("members");  // beside traitors too
  sketch.scenario["config"] = config;
  sketch.guarded = false;
  // Whoever leads acts as often as it may.
  if (dice.one_in(2)) sketch.stage.always_told = "act";
  // A round trip and two writes in time.
  const Duration room = std::min(answer, silence / 3) / 4;
  Json network = Json::object();
  network["latency"] = draw_latency_up_to(dice, sketch.owes ? room / 2 : silence * 2);
  if (!dice.one_in(4)) network["wire"] = false;
  sketch.scenario["network"] = network;
  draw_noise(sketch, sketch.owes ? room / 2 : silence * 4);
  if (Json& noise = sketch.scenario["network"];
      noise.contains("duplicate") && !noise.contains("ordering") && dice.one_in(2))
    noise["duplicate_by"] = dice.span(heartbeat, silence * 8);
  if (!dice.one_in(4))
    sketch.scenario["disk"]["latency"] =
        draw_latency_up_to(dice, sketch.owes ? room / 2 : silence * 2);
  if (!dice.one_in(4)) return;
  // Narrow links. Where progress is owed, a large message still takes a small part of a round trip.
  const Duration for_16_kib = sketch.owes ? room / 4 : dice.duration(room / 4, silence);
  sketch.scenario["network"]["bandwidth"] =
      std::to_string(std::int64_t{16} * 1024 * 8 * 1'000'000 / for_16_kib.ns() + 1) + " kbps";
}

// A burst of large values, which waits at narrow links and slow disks, and which new voters gather.
void draw_backlog(Sketch& sketch) {
  Dice& dice = sketch.dice;
  const Duration from = sketch.calm * dice.between(1, 80) / 100;
  const Duration gap = dice.duration(sketch.stage.beat / 50, sketch.stage.beat);
  const Duration until = std::min(sketch.calm, from + gap * dice.between(2, 40));
  if (from + gap >= until) return;
  sketch.scenario["faults"].push_back({{"every", to_text(gap)},
                                       {"from", to_text(from)},
                                       {"until", to_text(until)},
                                       {"act_large", "all"}});
}

// Other lists end the office, in a moment that faults at random instants seldom hit: then the
// leader is cut off before it is heard, and everybody forgets what was not written down.
void draw_crash_while_moving(Sketch& sketch) {
  Dice& dice = sketch.dice;
  if (!sketch.stage.members_change || sketch.calm <= Duration(0) || !dice.one_in(3)) return;
  const Duration beat = sketch.stage.beat;
  const std::string cut = dice.span(beat, beat * 4), down = dice.span(beat / 50, beat / 4);
  const std::string until = to_text(sketch.calm);
  Json& faults = sketch.scenario["faults"];
  faults.push_back({{"when", "leader becomes follower"},
                    {"times", 8},
                    {"until", until},
                    {"isolate", "it"},
                    {"for", cut}});
  faults.push_back({{"after", "0 s"}, {"until", until}, {"crash", "all"}, {"for", down}});
}

// The leader loses its followers one after the other while it overwrites a key, so that they keep
// different values. Then a voter is replaced or removed.
void draw_uneven_values(Sketch& sketch) {
  Dice& dice = sketch.dice;
  const Stage& stage = sketch.stage;
  if (!(stage.disks_are_named || stage.members_change) || !dice.one_in(3)) return;
  const Duration from = sketch.calm * dice.between(20, 70) / 100;
  const Duration step = std::min(stage.beat / 2, (sketch.calm - from) / (stage.nodes + 2));
  if (step < milliseconds(4)) return;
  Json& faults = sketch.scenario["faults"];
  const Duration end = from + step * stage.nodes;
  faults.push_back({{"every", to_text(step / 4)},
                    {"from", to_text(from)},
                    {"until", to_text(end)},
                    {"act", "coordinator"}});
  const std::uint32_t first = dice.below(stage.nodes);
  for (std::uint32_t n = 0; n + 1 < stage.nodes; ++n) {
    const Duration at = from + step * n + step * dice.between(1, 99) / 100;
    const std::string follower = node_name((first + n) % stage.nodes + 1);
    faults.push_back({{"at", to_text(at)},
                      {"cut", {{"from", "coordinator"}, {"to", follower}}},
                      {"for", to_text(end + step - at)}});
  }
  if (stage.disks_are_named && (!stage.members_change || dice.one_in(2))) {
    faults.push_back({{"at", to_text(end)}, {"wipe", "coordinator"}, {"for", to_text(step)}});
  } else {
    faults.push_back(
        {{"at", to_text(end)}, {"change_members", {{"remove", node_name(stage.nodes)}}}});
  }
}

// A longer period spreads the requests, so that each action ends before the next is requested. A
// leader must then notice its fault without the help of a waiting action.
std::optional<Duration> sparse_action_owed(const Scenario& scenario, const Harms& harms) {
  const auto owed = election_action_owed(scenario, harms);
  return owed ? std::optional(*owed * 4) : std::nullopt;
}

void draw_advanced_bully_workload(Sketch& sketch) {
  Dice& dice = sketch.dice;
  draw_crash_while_moving(sketch);
  draw_uneven_values(sketch);
  if (dice.one_in(3)) draw_backlog(sketch);
  if (dice.one_in(4)) return;
  draw_lasting_fault(sketch, {"act"}, dice.one_in(2) ? election_action_owed : sparse_action_owed,
                     LastingFaults::any);
}

std::vector<FaultKind> advanced_bully_survives() {
  auto kinds = usual({"partition", "cut",        "isolate",   "swizzle",   "clog",      "lose",
                      "duplicate", "corrupt",    "reorder",   "delay",     "slow_link", "throttle",
                      "slow_disk", "stall_disk", "full_disk", "fail_sync", "flip",      "misdirect",
                      "crash",     "pause",      "clock",     "heal",      "restart"});
  for (const char* verb : {"start_election", "hand_over", "act"}) kinds.push_back(told(verb));
  for (const FaultKind& kind : usual({"traitor", "twins", "flip_last"})) kinds.push_back(kind);
  kinds.push_back({"checkpoint", draw_nodes, Lasts::no, {}});
  for (const FaultKind& kind : faults_of_members()) kinds.push_back(kind);
  return kinds;
}

// The lightest that are left weigh a quorum.
bool elects_without(const Scenario& scenario, std::size_t lost) {
  const quorum::Table table = base_table(advanced_bully_settings(scenario), scenario.nodes);
  std::vector<std::uint64_t> weights;
  for (const quorum::Member& member : table.members) weights.push_back(member.weight.value());
  return weight_without(std::move(weights), lost) >= table.threshold();
}

// Every large value goes to all members over the leader's link.
Duration time_for_backlog(const Scenario& scenario) {
  std::uint64_t bytes = 0;
  const auto bandwidth = narrowest_link(scenario);
  for (const Fault& fault : scenario.faults) {
    const auto* tell = std::get_if<Tell>(&fault.action);
    if (tell != nullptr && tell->verb == "act_large")
      bytes += static_cast<std::uint64_t>(strikes_of(fault)) * scenario.nodes * large_action_bytes;
  }
  return bandwidth ? transmission_time(bytes, *bandwidth) : Duration();
}

// Whoever is passed over may be the only one that can win, until the cool-down is over.
std::optional<Duration> election_owed(const Scenario& scenario, const Harms& harms) {
  const advanced_bully::Config config = advanced_bully_settings(scenario);
  const Duration message = longest_message(scenario, false);
  const Duration disk = longest_of(scenario.disk.latency);
  const bool quick = message * 2 + disk * 2 < config.answer_timeout &&
                     config.heartbeat * 2 + message * 2 < config.election_timeout &&
                     message * 4 + disk < usable(config.lease) - config.lease.renew_every;
  if (!quick) return std::nullopt;
  const Duration round = config.answer_timeout + config.coordinator_timeout;
  return config.election_timeout * 2 + config.cool_down + config.lease.length + round * 6 +
         (message + disk) * 10 + harms.late + time_for_backlog(scenario) +
         scenario.network.duplicate_by * 2;
}

// Recovery means that all connected nodes know the leader. A node that only the leader cannot reach
// never does, so the rule "no progress" judges single cut links instead.
std::optional<Duration> owes_advanced_bully(const Scenario& scenario, const Harms& harms) {
  if (harms.one_way && (has_fault<Cut>(scenario) || has_fault<Traitor>(scenario)))
    return std::nullopt;
  const auto election = election_owed(scenario, harms), clients = clients_need(scenario, harms);
  return election && clients ? std::optional(*election + *clients) : std::nullopt;
}

}  // namespace

std::uint64_t weight_without(std::vector<std::uint64_t> weights, std::size_t lost) {
  std::sort(weights.begin(), weights.end());
  std::uint64_t left = 0;
  for (std::size_t i = 0; i + lost < weights.size(); ++i) left += weights[i];
  return left;
}

std::optional<Duration> action_owed(const Scenario& scenario, const Harms& harms) {
  return rosters_go_on(scenario, harms) ? election_action_owed(scenario, harms) : std::nullopt;
}

// A stalled disk is noticed first, and a leader that hears nobody lets its lease run out.
std::optional<Duration> election_action_owed(const Scenario& scenario, const Harms& harms) {
  const auto election = election_owed(scenario, harms);
  if (!election || !elects_without(scenario, harms.nodes.size() + harms.somebody + harms.spoilt))
    return std::nullopt;
  const advanced_bully::Config config = advanced_bully_settings(scenario);
  if (config.mode == quorum::Mode::none || config.mode == quorum::Mode::degraded)
    return std::nullopt;
  return *election + disk_timeout(config) + config.lease.length + config.older_lease;
}

Attacks advanced_bully_attacks() {
  return {.survives = advanced_bully_survives(),
          .unreachable = {{"forged", "the transport authenticates senders"},
                          {"tail_lost", "no other member has a copy of a member's votes"}},
          .roles = {"coordinator", "follower"},
          .draw_settings = draw_advanced_bully_settings,
          .draw_workload = draw_advanced_bully_workload,
          .goes_on = elects_without,
          .owes = owes_advanced_bully,
          .chooses_culprits = true,
          // From 100 ms on, the failure predictor may ask for a handover on purpose.
          .timely_links = TimelyLinks{.longest_delay = milliseconds(60),
                                      .elected_within = seconds(100),
                                      .observed_for = seconds(400)},
          .draws_clients = false};
}

}  // namespace lockstep::sim
