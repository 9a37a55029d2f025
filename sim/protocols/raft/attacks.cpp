// How Raft is attacked: what a random cluster is made of, what it survives, and what it owes.
#include "sim/protocols/raft/attacks.hpp"

#include <algorithm>

#include "sim/protocols/raft/draw_past.hpp"
#include "sim/protocols/raft/format.hpp"
#include "sim/scenario/fault_estimates.hpp"
#include "sim/world/random_faults/draw_members.hpp"
#include "sim/world/random_faults/lasting_faults.hpp"
#include "sim/world/random_faults/sketch.hpp"

namespace lockstep::sim {
namespace {

// Election time-outs, heartbeat: usual, or anything from 20 ms to 0.6 s.
struct Timing {
  Duration low = milliseconds(150);
  Duration high = milliseconds(300);
  Duration heartbeat = milliseconds(50);
};

Timing draw_timing(Sketch& sketch, Json& config) {
  Dice& dice = sketch.dice;
  Timing timing;
  if (dice.one_in(2)) return timing;
  timing.low = dice.duration(milliseconds(20), milliseconds(600));
  const std::uint32_t tenths = sketch.owes ? dice.between(14, 30) : dice.between(10, 30);
  timing.high = timing.low * tenths / 10;
  timing.heartbeat = timing.low / dice.between(2, 10);
  config["election_timeout"] = to_text(timing.low) + ".." + to_text(timing.high);
  config["heartbeat"] = to_text(timing.heartbeat);
  return timing;
}

void draw_protections(Sketch& sketch, Json& config) {
  for (const char* name : {"pre_vote", "sticky", "check_quorum"}) {
    if (!sketch.dice.one_in(4)) continue;
    config[name] = false;
    sketch.guarded = false;
  }
  if (sketch.dice.one_in(4)) config["check_disk"] = false;
}

void draw_limits(Dice& dice, Json& config) {
  if (dice.one_in(2)) config["max_entries_per_message"] = dice.pick({1, 1, 2, 8});
  if (dice.one_in(5)) config["max_entries_in_flight"] = dice.pick({1, 2, 16});
  if (dice.one_in(8)) config["max_bytes_per_message"] = dice.pick({"1 B", "64 B", "1 KiB"});
  if (dice.one_in(8)) config["max_bytes_in_flight"] = dice.pick({"1 B", "200 B", "4 KiB"});
  if (dice.one_in(8)) config["max_uncommitted_bytes"] = dice.pick({"400 B", "4 KiB"});
}

// What somebody said long ago is heard again when much else has happened.
void draw_late_copies(Dice& dice, Duration longest, Json& network) {
  if (!network.contains("duplicate") || network.contains("ordering")) return;
  network["duplicate"] = dice.pick({"1/10", "1/3", "1/2", "1/2"});
  network["duplicate_by"] = dice.span(milliseconds(1), longest);
}

Json draw_mix(Dice& dice) {
  switch (dice.below(4)) {
    case 0: return {{"put", 1}, {"get", 1}};
    case 1: return {{"append", 2}, {"get", 1}};
    default: break;
  }
  Json mix = Json::object();
  mix["get"] = dice.between(1, 4);  // without reads nobody sees what went wrong
  for (const char* verb : {"put", "cas", "append", "delete"}) {
    if (dice.one_in(2)) mix[verb] = dice.between(1, 4);
  }
  return mix;
}

// Two to a few dozen operations at random instants, and some for the time after the faults.
Json draw_script(Sketch& sketch) {
  Dice& dice = sketch.dice;
  Json script = Json::array();
  const std::uint32_t count = dice.between(2, 30);
  for (std::uint32_t i = 0; i < count + 3; ++i) {
    Json line = Json::object();
    const bool late = i >= count;
    const Duration at =
        late ? sketch.calm + sketch.stage.beat * (i - count + 1)
             : dice.duration(milliseconds(1), std::max(sketch.calm, milliseconds(2)));
    line["at"] = to_text(at);
    line["client"] = "c" + std::to_string(dice.between(1, sketch.stage.clients));
    const std::string key = dice.pick({"x", "x", "y"});
    const std::string value = std::to_string(i + 1);
    switch (dice.below(5)) {
      case 0:
      case 1: line["get"] = key; break;
      case 2: line["append"] = {{key, value}}; break;
      case 3:
        line["cas"] = {{key, Json::array({std::to_string(dice.between(1, i + 1)), value})}};
        break;
      default: line["put"] = {{key, value}};
    }
    script.push_back(line);
  }
  return script;
}

void draw_load(Sketch& sketch, Json& load) {
  Dice& dice = sketch.dice;
  const Duration beat = sketch.stage.beat;
  const std::uint32_t pipeline = dice.one_in(3) ? dice.pick({2u, 4u, 16u}) : 1;
  if (dice.one_in(2)) {  // open: one operation a beat to six of them
    const std::uint32_t a_beat = dice.pick({1u, 3u, 6u, 12u});
    const std::int64_t a_second = std::max<std::int64_t>(1, a_beat * 1'000'000'000 / beat.ns());
    load["rate"] = std::to_string(a_second) + " /s";
  } else {  // closed: about as many
    const Duration think = beat * (sketch.stage.clients * pipeline);
    load["think"] = dice.span(think / 8, think);
  }
  if (pipeline > 1) load["pipeline"] = pipeline;
  if (!dice.one_in(3)) load["keys"] = dice.pick({1, 2, 4});
  if (dice.one_in(6)) load["value_bytes"] = dice.pick({1, 100, 2000});
  // Nobody can write what is larger than all that may be uncommitted.
  const Json config = sketch.scenario.value("config", Json::object());
  if (config.contains("max_uncommitted_bytes")) load.erase("value_bytes");
  if (dice.one_in(2)) load["mix"] = draw_mix(dice);
  // Each read of a value that is appended to puts all of it into the history: gigabytes in a long
  // run.
  if (load.contains("mix") && load["mix"].contains("append")) load.erase("value_bytes");
}

// What needs a log that names the members.
void draw_level_2(Sketch& sketch, Json& config) {
  Dice& dice = sketch.dice;
  sketch.stage.takes_snapshots = true;
  if (!dice.one_in(3)) config["snapshot_bytes"] = dice.pick({"100 B", "400 B", "2 KiB"});
  if (dice.one_in(3)) {
    config["reads"] = "lease";
    sketch.stage.clocks_keep_time = true;
  }
  // A write whose session ends has no known outcome, and a script may have no other.
  if (!sketch.owes && dice.one_in(2))
    config["session_idle"] = dice.span(sketch.stage.beat, sketch.stage.beat * 16);
  if (!sketch.owes && dice.one_in(3)) config["max_answer_bytes"] = dice.pick({"64 B", "1 KiB"});
  sketch.stage.may_refound = config.contains("members") && dice.one_in(2);
  if (sketch.stage.may_refound && dice.one_in(6)) sketch.stage.always_told = "backup";
  if (sketch.owes) return;
  if (dice.one_in(3))
    config["consent_every"] = dice.span(sketch.stage.beat / 4, sketch.stage.beat * 4);
}

void draw_raft_settings(Sketch& sketch) {
  Dice& dice = sketch.dice;
  Json config = Json::object();
  const Timing timing = draw_timing(sketch, config);
  sketch.stage.beat = timing.low;
  draw_protections(sketch, config);
  draw_limits(dice, config);

  // Four messages, two writes and a heartbeat fit into the shortest time-out where progress is
  // owed.
  const Duration room =
      std::min((timing.low - timing.heartbeat) / 8, (timing.high - timing.low) / 4);
  // Quick messages and slow disks, so that much is under way when a disk's node crashes; or not.
  const bool slow_disks = dice.one_in(2);
  const Duration message = slow_disks ? room / 2 : room, disk = slow_disks ? room * 2 : room;
  Json network = Json::object();
  network["latency"] = draw_latency_up_to(dice, sketch.owes ? message : timing.low * 2);
  if (!dice.one_in(4)) network["wire"] = false;
  sketch.scenario["network"] = network;
  draw_noise(sketch, sketch.owes ? timing.low : timing.low * 4);
  draw_late_copies(dice, timing.low * 8, sketch.scenario["network"]);
  if (slow_disks) {
    const Duration longest = sketch.owes ? disk : timing.low * 2;
    sketch.scenario["disk"]["latency"] =
        "uniform " + to_text(longest / 4) + ".." + dice.span(longest / 2, longest);
  } else if (!dice.one_in(4)) {
    sketch.scenario["disk"]["latency"] =
        draw_latency_up_to(dice, sketch.owes ? disk : timing.low * 2);
  }
  if (dice.one_in(3)) {
    sketch.scenario["setup"] = draw_raft_past(dice, sketch.stage.nodes);
  } else if (!dice.one_in(4)) {
    const bool has_all = sketch.owes ? !dice.one_in(4) : dice.one_in(2);
    config["members"] = has_all ? sketch.stage.nodes : dice.between(1, sketch.stage.nodes);
    // Random changes and wipes together rarely leave a majority. draw_raft_ending() has both.
    const bool change = dice.one_in(2) || !has_all;
    sketch.stage.members_change = change || !sketch.owes;
    sketch.stage.disks_are_named = !change || !sketch.owes;
  } else if (dice.one_in(2)) {
    config["named"] = false;
    sketch.stage.members_are_listed = true;
    if (dice.one_in(2)) sketch.stage.always_told = "name_members";
    sketch.stage.members_change = true;
  }
  if (config.contains("members") || config.contains("named")) draw_level_2(sketch, config);
  if (!config.empty()) sketch.scenario["config"] = config;
}

// A follower is away for so long that its entries are gone, and then catches up from a snapshot.
// Most other faults are too short for that.
void draw_long_absence(Sketch& sketch) {
  const Duration away = sketch.stage.beat * sketch.dice.between(8, 40);
  const char* const fault = sketch.dice.pick({"crash", "pause", "isolate"});
  sketch.scenario["faults"].push_back(
      {{"at", to_text(sketch.calm)}, {fault, "follower"}, {"for", to_text(away)}});
  sketch.calm = sketch.calm + away;
}

void draw_raft_ending(Sketch& sketch) {
  if (!can_lose_a_node(sketch)) return;
  const Json config = sketch.scenario.value("config", Json::object());
  if (!sketch.guarded || !sketch.dice.one_in(3)) {
    if (config.contains("snapshot_bytes") && sketch.dice.one_in(4)) draw_long_absence(sketch);
    return;
  }
  const bool all_vote = config.value("raft", config).value("members", 0U) == sketch.stage.nodes;
  if (all_vote && sketch.dice.one_in(2)) return draw_loss_during_changes(sketch);
  draw_lasting_harm(sketch);
}

void draw_raft_workload(Sketch& sketch) {
  Dice& dice = sketch.dice;
  draw_raft_ending(sketch);
  Json load = Json::object();
  load["clients"] = sketch.stage.clients;
  const bool script = dice.one_in(8);
  if (!script) draw_load(sketch, load);
  const Duration beat = sketch.stage.beat;
  const Duration attempt = dice.duration(beat / 2, beat * 3);
  if (script || !dice.one_in(3)) {
    load["timeout"] = to_text(script ? beat * 100 : dice.duration(attempt, beat * 20));
    load["attempt_timeout"] = to_text(attempt);
    load["backoff"] = to_text(beat / 20) + ".." + to_text(beat / 2);
  }
  if (script) load["script"] = draw_script(sketch);
  sketch.scenario["workload"] = load;
}

// All that an adversary may do to Raft: nothing. Said again, a vote may reach another candidate of
// its term, for it names nobody.
Json draw_silent_traitor(Dice& dice, const Stage& stage) {
  Json silent = Json::object();
  if (dice.one_in(2)) silent["ratio"] = "1/2";
  if (dice.one_in(3)) silent["to"] = node_name(dice.between(1, stage.nodes));
  Json deed = Json::object();
  deed["silent"] = silent;
  Json traitor = Json::object();
  traitor["who"] = draw_node(dice, stage);
  traitor["does"] = Json::array({deed});
  return traitor;
}

// Left out is what Raft does not survive: twins, traitors that speak, damaged frames without a
// checksum, and where members are known by their nodes alone, a wipe.
std::vector<FaultKind> raft_survives() {
  auto kinds = usual({"partition", "cut",        "isolate",   "swizzle",   "clog",      "lose",
                      "duplicate", "corrupt",    "reorder",   "delay",     "slow_link", "throttle",
                      "slow_disk", "stall_disk", "full_disk", "fail_sync", "flip",      "misdirect",
                      "crash",     "pause",      "clock"});
  kinds.push_back({"traitor", draw_silent_traitor, Lasts::must, {}, 2});
  for (const FaultKind& kind : faults_of_members()) kinds.push_back(kind);
  kinds.push_back({"snapshot", draw_nodes, Lasts::no, {}, 1, [](const Stage& stage) {
                     return stage.takes_snapshots;
                   }});
  kinds.push_back({"backup", draw_nodes, Lasts::no, {}, 1, [](const Stage& stage) {
                     return stage.takes_snapshots;
                   }});
  for (const char* verb : {"restore", "recover"}) {
    FaultKind& kind = kinds.emplace_back(told(verb));
    kind.fits = [](const Stage& stage) { return stage.may_refound; };
    kind.loses_writes = true;
  }
  kinds.push_back(told("campaign"));
  kinds.push_back(told("transfer_leadership"));
  for (const FaultKind& kind : usual({"heal", "restart", "flip_last", "lose_tail"}))
    kinds.push_back(kind);
  return kinds;
}

// An entry beyond the bound is refused for ever. A cas contains the value that it expects, which
// appends lengthen throughout the run.
bool writes_fit(const Workload& load, std::uint64_t max_uncommitted_bytes) {
  const auto has = [&](std::string_view verb) {
    return std::ranges::any_of(
        load.mix, [&](const auto& share) { return share.first == verb && share.second > 0; });
  };
  constexpr std::uint64_t appended_bytes = std::uint64_t{1} << 20;
  const std::uint64_t expected = has("append") && has("cas") ? appended_bytes : 0;
  return max_uncommitted_bytes >= load.value_bytes + expected + 200;
}

// A restored cluster has a single voter. It also ends all sessions, so the next write of each
// client fails, and a script may have no other operation.
bool goes_on_after_restore(const Scenario& scenario, const Harms& harms) {
  const auto is_late_read = [&](const Operation& operation) {
    return operation.verb == "get" && operation.at > harms.last;
  };
  const std::vector<Operation>& script = scenario.workload.script;
  return lost_or_wiped(scenario, harms) == 0 &&
         (script.empty() || std::ranges::any_of(script, is_late_read));
}

std::optional<Duration> owes_raft(const Scenario& scenario, const Harms& harms) {
  const RaftSettings settings = raft_settings(scenario);
  if (settings.members != 0 && !voters_keep_majority(scenario, harms, settings.members))
    return std::nullopt;
  if (std::ranges::any_of(scenario.faults, refounds) && !goes_on_after_restore(scenario, harms))
    return std::nullopt;
  const raft::Config& raft = settings.raft;
  // Who was removed and does not know it stands again and again.
  if (has_fault<ChangeMembers>(scenario) && !raft.pre_vote && !raft.sticky) return std::nullopt;
  const Duration message = longest_message(scenario, harms.calm);
  const Duration disk = longest_of(scenario.disk.latency);
  const Duration spread = raft.election_timeout_high - raft.election_timeout_low;
  const bool quick = message * 4 + disk * 2 + raft.heartbeat <= raft.election_timeout_low &&
                     message * 2 + disk < spread;
  const bool guarded = raft.pre_vote && raft.sticky && raft.check_quorum;
  const bool fits = writes_fit(scenario.workload, raft.max_uncommitted_bytes);
  if (!quick || !fits || (harms.one_way && !guarded)) return std::nullopt;
  if (harms.bad_disks && (!guarded || !raft.check_disk)) return std::nullopt;
  const auto clients = clients_need(scenario, harms);
  if (!clients) return std::nullopt;
  // Candidates collide now and then, and who comes back may be far behind.
  // A leader takes four timeouts to notice that it reaches too few good disks, and may win again.
  const Duration elections =
      raft.election_timeout_high * (harms.bad_disks && harms.one_way ? 24 : 12);
  const Duration copies =
      scenario.network.duplicate.never() ? Duration(0) : scenario.network.duplicate_by;
  return elections + (message + disk) * 20 + harms.late + copies + *clients;
}

}  // namespace

Attacks raft_attacks() {
  return {.survives = raft_survives(),
          .unreachable = {{"lied", "the protocol does not tolerate falsified messages"},
                          {"equivocated", "the protocol does not tolerate equivocation"},
                          {"forged", "the protocol does not tolerate forged senders"},
                          {"twins", "the protocol does not tolerate two nodes with the same ID"},
                          {"replayed",
                           "a replayed vote could reach another candidate of the same term"}},
          .roles = {"leader", "follower", "candidate"},
          .draw_settings = draw_raft_settings,
          .draw_workload = draw_raft_workload,
          .hand_over = "transfer_leadership",
          .linearizable = true,
          .keeps_leader = true,
          .owes = owes_raft,
          .timely_links = TimelyLinks{.longest_delay = milliseconds(25),
                                      .elected_within = seconds(4),
                                      .observed_for = seconds(2)},
          .outlives_bad_disks = true};
}

}  // namespace lockstep::sim
