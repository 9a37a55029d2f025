// How a Lamport log is attacked: what a random one is made of, what it survives, and what it owes.
#include "sim/protocols/lamport/attacks.hpp"

#include <algorithm>

#include "core/lamport/fitness.hpp"
#include "sim/protocols/lamport/format.hpp"
#include "sim/protocols/lamport/strain.hpp"
#include "sim/scenario/fault_estimates.hpp"
#include "sim/scenario/fault_spec.hpp"
#include "sim/world/random_faults/draw_members.hpp"
#include "sim/world/random_faults/lasting_faults.hpp"
#include "sim/world/random_faults/sketch.hpp"
#include "sim/world/rosters.hpp"

namespace lockstep::sim {
namespace {

struct LamportTiming {
  Duration heartbeat = milliseconds(100), silence = milliseconds(500), answer = milliseconds(200);
};

LamportTiming draw_election(Sketch& sketch, Json& config) {
  Dice& dice = sketch.dice;
  LamportTiming timing;
  if (!dice.one_in(2)) return timing;
  timing.heartbeat = dice.duration(milliseconds(10), milliseconds(200));
  timing.silence = timing.heartbeat * dice.between(sketch.owes ? 3 : 2, 8);
  timing.answer = dice.duration(timing.heartbeat / 2, timing.heartbeat * 4);
  config["heartbeat"] = to_text(timing.heartbeat);
  config["heartbeat_timeout"] = to_text(timing.silence);
  config["answer_timeout"] = to_text(timing.answer);
  config["coordinator_timeout"] = to_text(timing.answer * dice.between(3, 6));
  return timing;
}

// Records of the clock that are due all the time, messages of one entry each.
void draw_limits(Sketch& sketch, Json& config) {
  Dice& dice = sketch.dice;
  if (dice.one_in(2)) config["block"] = dice.pick({2, 5, 64});
  if (dice.one_in(2)) config["sync"] = dice.span(milliseconds(5), milliseconds(200));
  if (dice.one_in(2)) config["max_entries"] = dice.pick({1, 2, 8});
  if (dice.one_in(4)) config["max_bytes_in_flight"] = dice.pick({"32 KiB", "256 KiB"});
  if (sketch.owes) return;  // what is missing comes in few windows
  if (dice.one_in(3)) config["max_in_flight"] = dice.pick({1, 2, 16});
  if (dice.one_in(4)) config["max_bytes_in_flight"] = dice.pick({"1 B", "300 B", "4 KiB"});
  if (dice.one_in(4)) config["max_waiting"] = dice.pick({1, 4});
  if (dice.one_in(4)) config["patience"] = dice.span(milliseconds(50), seconds(2));
}

void draw_lamport_settings(Sketch& sketch) {
  Dice& dice = sketch.dice;
  Json config = Json::object();
  LamportTiming timing;
  if (dice.one_in(3)) {
    config["mode"] = "multicast";
    sketch.stage.roles = {"random"};  // nobody rules
  } else {
    timing = draw_election(sketch, config);
  }
  draw_limits(sketch, config);
  sketch.stage.beat = timing.silence;
  draw_rosters(sketch, config);
  if (config.contains("members") && dice.one_in(3))
    config["keep_bytes"] = dice.pick({"300 B", "2 KiB"});
  if (config.contains("members") && dice.one_in(6))
    config["keep_for"] = dice.span(timing.silence, timing.silence * 8);
  if (!config.empty()) sketch.scenario["config"] = config;
  sketch.guarded = false;
  // A round trip in time, each message perhaps after a write.
  const Duration room = std::min(timing.answer, timing.silence - timing.heartbeat) * 9 / 20;
  const Duration message = room / 4, disk = room / 4;
  Json network = Json::object();
  network["latency"] = draw_latency_up_to(dice, sketch.owes ? message : timing.silence * 2);
  if (!dice.one_in(4)) network["wire"] = false;
  sketch.scenario["network"] = network;
  draw_noise(sketch, sketch.owes ? std::max(message, milliseconds(2)) : timing.silence * 4);
  if (!dice.one_in(4)) {
    const Duration longest = sketch.owes ? disk : timing.silence * 2;
    sketch.scenario["disk"]["latency"] = draw_latency_up_to(dice, longest);
  }
}

// The last thing that happens: the office changes hands twice while one follower gets no copies, so
// that it lacks the end of a stream which never goes on.
void draw_lost_stream(Sketch& sketch) {
  const auto beats = [&](std::int64_t count) { return to_text(sketch.stage.beat * count); };
  const auto at = [&](std::int64_t count) {
    return to_text(sketch.calm + sketch.stage.beat * count);
  };
  const Json copies = Json::array({"copies", "member_copies"});
  Json& faults = sketch.scenario["faults"];
  faults.push_back({{"at", at(4)}, {"crash", "leader"}, {"for", beats(8)}});
  faults.push_back({{"at", at(8)},
                    {"lose", {{"ratio", "1/1"}, {"to", "follower"}, {"messages", copies}}},
                    {"for", beats(8)}});
  faults.push_back(
      {{"at", at(10)}, {"clog", {{"from", "clients"}, {"to", "all"}}}, {"for", beats(6)}});
  sketch.calm = sketch.calm + sketch.stage.beat * 16;
}

Json draw_light_load(Sketch& sketch) {
  Dice& dice = sketch.dice;
  const Duration beat = sketch.stage.beat;
  Json load = Json::object();
  load["clients"] = sketch.stage.clients;
  const std::uint32_t pipeline = dice.one_in(3) ? dice.pick({2u, 4u, 16u}) : 1;
  if (dice.one_in(4)) {
    // Never two words of what a node holds without a post between them: no lull mends a gap.
    sketch.scenario["config"]["sync"] = to_text(beat);
    load["think"] = to_text(beat / 2);
    if (dice.one_in(3)) draw_lost_stream(sketch);
  } else if (dice.one_in(2)) {
    const std::uint32_t a_beat = dice.pick({1u, 3u, 12u, 40u});
    const std::int64_t a_second = std::max<std::int64_t>(1, a_beat * 1'000'000'000 / beat.ns());
    load["rate"] = std::to_string(a_second) + " /s";
  } else {
    const Duration think = beat * (sketch.stage.clients * pipeline);
    load["think"] = dice.span(think / 16, think);
  }
  if (pipeline > 1) load["pipeline"] = pipeline;
  if (dice.one_in(6)) load["value_bytes"] = dice.pick({1, 100, 2000});
  const Duration attempt = dice.duration(beat / 2, beat * 3);
  if (!dice.one_in(3)) {
    load["timeout"] = to_text(dice.duration(attempt, beat * 20));
    load["attempt_timeout"] = to_text(attempt);
    load["backoff"] = to_text(beat / 20) + ".." + to_text(beat / 2);
  }
  return load;
}

void draw_lamport_workload(Sketch& sketch) {
  Dice& dice = sketch.dice;
  const Json load = dice.one_in(10) ? draw_lamport_backlog(sketch) : draw_light_load(sketch);
  sketch.scenario["workload"] = load;
  // With a damaged disk, in multicast mode or with fewer voters, no further node may be lost.
  const Json config = sketch.scenario.value("config", Json::object());
  if (!can_lose_a_node(sketch) || config.contains("mode") ||
      config.value("members", sketch.stage.nodes) != sketch.stage.nodes)
    return;
  if (dice.one_in(2)) return draw_lasting_harm(sketch);
  if (config.contains("members")) draw_loss_during_changes(sketch);
}

// Bully counts on those that are up to answer, so nobody is silent.
std::vector<FaultKind> lamport_survives() {
  auto kinds = usual({"partition", "cut",        "isolate",   "swizzle",   "clog",      "lose",
                      "duplicate", "corrupt",    "reorder",   "delay",     "slow_link", "throttle",
                      "slow_disk", "stall_disk", "full_disk", "fail_sync", "flip",      "misdirect",
                      "crash",     "pause",      "clock",     "heal",      "restart"});
  kinds.push_back(told("start_election"));
  for (const FaultKind& kind : faults_of_members()) kinds.push_back(kind);
  for (const FaultKind& kind : usual({"flip_last", "lose_tail"})) kinds.push_back(kind);
  return kinds;
}

// In multicast everybody must be there.
bool log_goes_on(const Scenario& scenario, std::size_t lost) {
  if (lamport_settings(scenario).mode == lamport::Mode::multicast) return lost == 0;
  return majority_goes_on(scenario, lost);
}

// Bully cannot work if a node picks the messages that it sends.
bool has_selective_sender(const Scenario& scenario) {
  return std::any_of(scenario.faults.begin(), scenario.faults.end(), [](const Fault& fault) {
    return spec_of(fault.action).corrupts == Corrupts::word;
  });
}

bool keeps_enough_voters(const Scenario& scenario, const Harms& harms) {
  return rosters_go_on(scenario, harms) ||
         voters_keep_majority(scenario, harms, roster_settings(scenario).members);
}

// A word of a clock that has run ahead waits for the disk.
std::optional<Duration> owes_lamport(const Scenario& scenario, const Harms& harms) {
  const lamport::Config config = lamport_settings(scenario);
  const bully::Config& bully = config.election;
  const Duration way = longest_message(scenario, false) + longest_of(scenario.disk.latency);
  const auto clients = clients_need(scenario, harms);
  const auto backlog = time_for_backlog(scenario, config, harms, way);
  if (!clients || !backlog || !keeps_enough_voters(scenario, harms)) return std::nullopt;
  if (harms.one_way && has_selective_sender(scenario)) return std::nullopt;
  // At feature level 1, no message tells the leader that a follower has a bad disk.
  if (harms.one_way && harms.bad_disks && !roster_settings(scenario).named) return std::nullopt;
  // Clients go on asking those who are no members.
  const std::int64_t rounds = roster_settings(scenario).members == 0 ? 1 : 3;
  const Duration copying = (config.sync * 20 + way * 20 + *clients) * rounds + harms.late +
                           *backlog + scenario.network.duplicate_by;
  if (config.mode == lamport::Mode::multicast) return copying;
  const bool quick = way * 2 < bully.answer_timeout &&
                     bully.answer_timeout + way * 2 < bully.coordinator_timeout &&
                     bully.heartbeat + way * 2 < bully.heartbeat_timeout;
  if (!quick) return std::nullopt;
  const Duration election =
      bully.heartbeat_timeout + bully.answer_timeout + bully.coordinator_timeout;
  // Each node that runs but cannot lead may win once before it gives way.
  const auto unfit = static_cast<std::int64_t>(
      harms.one_way || harms.bad_disks ? harms.nodes.size() + harms.somebody : 0);
  return (election + lamport::majority_timeout(config)) * (unfit + 1) + election + copying;
}

}  // namespace

Attacks lamport_attacks() {
  return {.survives = lamport_survives(),
          .unreachable = {{"lied", "the protocol does not tolerate falsified messages"},
                          {"equivocated", "the protocol does not tolerate equivocation"},
                          {"forged", "the protocol does not tolerate forged senders"},
                          {"twins", "the protocol does not tolerate two nodes with the same ID"},
                          {"kept_silent", "Bully assumes that every running node responds"},
                          {"replayed", "Bully cannot detect replayed messages"}},
          .roles = {"coordinator", "follower"},
          .draw_settings = draw_lamport_settings,
          .draw_workload = draw_lamport_workload,
          // Logs are looked at twice in the quiet.
          .judged_after =
              [](const Scenario& scenario) { return lamport_patience(lamport_settings(scenario)); },
          .goes_on = log_goes_on,
          .owes = owes_lamport,
          .timely_links = TimelyLinks{.longest_delay = milliseconds(80),
                                      .elected_within = seconds(3),
                                      .observed_for = seconds(3)},
          .outlives_bad_disks = true};
}

}  // namespace lockstep::sim
