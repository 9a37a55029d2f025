// The limits and timings of each machine are drawn in its own campaigns; here it is what joins
// them.
#include "sim/protocols/one_leader/attacks.hpp"

#include "sim/protocols/advanced_bully/attacks.hpp"
#include "sim/protocols/advanced_bully/progress.hpp"
#include "sim/protocols/lamport/format.hpp"
#include "sim/protocols/one_leader/watch.hpp"
#include "sim/protocols/raft/attacks.hpp"
#include "sim/protocols/sides.hpp"
#include "sim/world/random_faults/draw_members.hpp"
#include "sim/world/random_faults/lasting_faults.hpp"

namespace lockstep::sim::one_leader {
namespace {

void draw_members_and_log(Sketch& sketch, Json& config) {
  Dice& dice = sketch.dice;
  Stage& stage = sketch.stage;
  stage.members_change = stage.members_change_often = dice.one_in(3);
  stage.disks_are_named = !sketch.owes || !stage.members_change;
  if (stage.members_change && dice.one_in(2))
    config["raft"]["members"] = dice.between(1, stage.nodes);
  if (!dice.one_in(4)) config["write_every"] = dice.span(milliseconds(100), milliseconds(600));
  Json& log = config["lamport"] = {{"sync", "100 ms"}};
  if (dice.one_in(8)) log["mode"] = "multicast";
  if (dice.one_in(3)) log["keep_bytes"] = dice.pick({"300 B", "2 KiB"});
  if (dice.one_in(6)) log["keep_for"] = dice.span(milliseconds(500), seconds(4));
}

void draw_settings(Sketch& sketch) {
  Dice& dice = sketch.dice;
  Json& config = sketch.scenario["config"];
  config["leads"] = dice.one_in(4) ? "election" : "all";
  config["level"] = dice.pick({raft::naming_level, raft::fencing_level, raft::newest_level});
  config["follower_reads"] = !dice.one_in(3);
  config["raft"] = {
      {"members", sketch.stage.nodes}, {"election_timeout", "100..200 ms"}, {"heartbeat", "40 ms"}};
  if (dice.one_in(2)) config["raft"]["snapshot_bytes"] = "1 KiB";
  if (dice.one_in(4)) config["raft"]["session_idle"] = "2 s";
  config["advanced_bully"] = {
      {"profile", "lan"},
      {"quorum", sketch.stage.nodes >= 4 && dice.one_in(2) ? "byzantine" : "majority"}};
  draw_members_and_log(sketch, config);
  sketch.stage.beat = milliseconds(dice.pick({200, 1000}));  // the store's, or the election's
  const Duration longest = milliseconds(sketch.owes ? 8 : 80);
  sketch.scenario["network"] = {{"latency", draw_latency_up_to(dice, longest)},
                                {"wire", dice.one_in(8)}};
  draw_noise(sketch, sketch.owes ? milliseconds(2) : seconds(1));
  sketch.scenario["disk"]["latency"] = draw_latency_up_to(dice, longest);
  if (dice.one_in(4))
    sketch.scenario["network"]["bandwidth"] =
        sketch.owes ? dice.pick({"50 Mbps", "100 Mbps"}) : dice.pick({"2 Mbps", "10 Mbps"});
}

// A burst of large messages, which a member that is down or cut off meanwhile has to catch up with.
void draw_backlog(Sketch& sketch) {
  Dice& dice = sketch.dice;
  const Duration from = sketch.calm * dice.between(1, 80) / 100;
  const Duration gap = dice.duration(milliseconds(10), milliseconds(50));
  const Duration until = std::min(sketch.calm, from + gap * dice.between(10, 100));
  if (from + gap >= until) return;
  sketch.scenario["faults"].push_back({{"every", to_text(gap)},
                                       {"from", to_text(from)},
                                       {"until", to_text(until)},
                                       {"post_large", "random"}});
}

void draw_orders(Sketch& sketch) {
  Dice& dice = sketch.dice;
  sketch.scenario["workload"] = {{"clients", sketch.stage.clients},
                                 {"keys", 1},
                                 {"think", dice.span(milliseconds(10), milliseconds(300))},
                                 {"mix", {{"put", 1}, {"get", dice.pick({3, 30})}}}};
  Json& faults = sketch.scenario["faults"];
  const auto tell = [&](const char* verb, const char* whom, Duration at) {
    faults.push_back({{"at", to_text(at)}, {verb, whom}});
  };
  const auto some_time = [&] { return sketch.calm * dice.between(1, 1000) / 1000; };
  for (int i = 0; i < 8; ++i) {
    tell("act", "all", some_time());
    tell("act_late", "all", some_time());
    tell("post", "random", some_time());
  }
  if (sketch.scenario["config"]["level"] != 2) return;
  // Members learn of the level one after another, while actions are under way.
  const Duration upgrade = some_time();
  tell("upgrade", "all", upgrade);
  for (int i = 0; i < 4; ++i) tell("act", "all", upgrade + milliseconds(i * i));
}

void draw_workload(Sketch& sketch) {
  draw_orders(sketch);
  if (sketch.dice.one_in(4)) draw_backlog(sketch);
  if (can_lose_a_node(sketch) && !sketch.stage.members_change && sketch.dice.one_in(3))
    return draw_loss_during_changes(sketch);
  if (sketch.dice.one_in(3)) draw_lasting_fault(sketch, {"act_audited", "post"}, write_owed);
}

std::optional<Duration> owes(const Scenario& scenario, const Harms& harms) {
  return raft_attacks().owes(service_scenario(scenario, "raft"), harms);
}

void expect_one_steady_leader(Sketch& sketch) {
  Json& scenario = sketch.scenario;
  scenario["config"]["advanced_bully"]["profile"] = "lan";
  scenario["workload"]["think"] = "100 ms";  // the run is long
  for (const char* field : {"elected", "log_leader"})
    scenario["expect"]["states"][0]["all"][field] = "same";
}

}  // namespace

// One after the other: the store elects, the elected member finds that it does not reach the store,
// the election replaces that member, and the message log follows.
std::optional<Duration> write_owed(const Scenario& scenario, const Harms& harms) {
  Scenario store_alone = service_scenario(scenario, "raft");
  store_alone.workload.clients = 0;
  const auto store = raft_attacks().owes(store_alone, harms);
  // With other voters, the election's quorum is not known before the run.
  if (has_fault<ChangeMembers>(scenario) || has_fault<Wipe>(scenario) ||
      plan_of(scenario).store.members != scenario.nodes)
    return std::nullopt;
  const auto election = action_owed(side_of(scenario, "advanced_bully"), harms);
  if (!store || !election ||
      !majority_goes_on(scenario, harms.nodes.size() + harms.somebody + harms.spoilt))
    return std::nullopt;
  const Plan plan = plan_of(scenario);
  if (plan.messages.mode == lamport::Mode::multicast) return std::nullopt;
  return *store + leadership::StoreContact(plan.store.raft, plan.election).timeout() + *election +
         lamport_patience(plan.messages);
}

Attacks attacks() {
  Attacks all{
      .survives = usual(
          {"partition", "cut",       "isolate", "swizzle",   "clog",     "lose",      "duplicate",
           "corrupt",   "reorder",   "delay",   "slow_link", "throttle", "slow_disk", "stall_disk",
           "full_disk", "fail_sync", "crash",   "pause",     "clock",    "heal",      "restart"}),
      .unreachable = raft_attacks().unreachable,
      .roles = {"leader", "follower"},
      .draw_settings = draw_settings,
      .draw_workload = draw_workload,
      .linearizable = true,
      .judged_after =
          [](const Scenario& scenario) {
            const Plan plan = plan_of(scenario);
            // Most of such a run is the wait.
            if (scenario.seed % 8 == 0) return longest_apart(plan);
            return plan.joint.write_every > Duration(0) ? longest_outage(plan, scenario.nodes)
                                                        : lamport_patience(plan.messages);
          },
      .owes = owes,
      .timely_links = TimelyLinks{.longest_delay = milliseconds(25),
                                  .elected_within = seconds(15),
                                  .observed_for = seconds(5),
                                  .adjust = expect_one_steady_leader},
      .outlives_bad_disks = true};
  for (const char* verb : {"campaign", "transfer_leadership", "hand_over"})
    all.survives.push_back(told(verb));
  for (const FaultKind& kind : usual({"flip", "misdirect", "flip_last"}))
    all.survives.push_back(kind);
  all.unreachable.push_back({"tail_lost", "covered by fuzzing the raft and lamport protocols"});
  for (const FaultKind& kind : faults_of_members()) {
    if (kind.name != std::string_view("name_members")) all.survives.push_back(kind);
  }
  for (const char* witness : {"backed_up", "refounded", "read_by_lease", "kept_silent"})
    all.unreachable.push_back({witness, "covered by fuzzing the raft protocol"});
  return all;
}

}  // namespace lockstep::sim::one_leader
