// The limits and timings of each machine are drawn in its own campaigns; here it is what joins
// them.
#include "sim/protocols/one_leader/attacks.hpp"

#include "sim/protocols/lamport/format.hpp"
#include "sim/protocols/one_leader/watch.hpp"
#include "sim/protocols/raft/attacks.hpp"
#include "sim/protocols/sides.hpp"

namespace lockstep::sim::one_leader {
namespace {

void draw_settings(Sketch& sketch) {
  Dice& dice = sketch.dice;
  Json& config = sketch.scenario["config"];
  config["leads"] = dice.one_in(4) ? "election" : "all";
  config["level"] = dice.pick({2, 3});
  config["follower_reads"] = !dice.one_in(3);
  config["raft"] = {
      {"members", sketch.stage.nodes}, {"election_timeout", "100..200 ms"}, {"heartbeat", "40 ms"}};
  if (dice.one_in(2)) config["raft"]["snapshot_bytes"] = "1 KiB";
  if (dice.one_in(4)) config["raft"]["session_idle"] = "2 s";
  config["advanced_bully"] = {
      {"profile", "lan"},
      {"quorum", sketch.stage.nodes >= 4 && dice.one_in(2) ? "byzantine" : "majority"}};
  config["lamport"] = {{"sync", "100 ms"}};
  sketch.stage.beat = milliseconds(dice.pick({200, 1000}));  // the store's, or the election's
  sketch.guarded = false;
  const Duration longest = milliseconds(sketch.owes ? 8 : 80);
  sketch.scenario["network"] = {{"latency", draw_latency_up_to(dice, longest)},
                                {"wire", dice.one_in(8)}};
  draw_noise(sketch, sketch.owes ? milliseconds(2) : seconds(1));
  sketch.scenario["disk"]["latency"] = draw_latency_up_to(dice, longest);
}

void draw_workload(Sketch& sketch) {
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

std::optional<Duration> owes(const Scenario& scenario, const Harms& harms) {
  if (harms.one_way) return std::nullopt;
  return raft_attacks().owes(side_of(scenario, "raft"), harms);
}

void expect_one_steady_leader(Sketch& sketch) {
  Json& scenario = sketch.scenario;
  scenario["config"]["advanced_bully"]["profile"] = "lan";
  scenario["workload"]["think"] = "100 ms";  // the run is long
  for (const char* field : {"elected", "log_leader"})
    scenario["expect"]["states"][0]["all"][field] = "same";
}

}  // namespace

Attacks attacks() {
  Attacks all{
      .survives = usual({"partition", "cut", "isolate", "swizzle", "clog", "lose", "duplicate",
                         "corrupt", "reorder", "delay", "slow_link", "slow_disk", "stall_disk",
                         "fail_sync", "crash", "pause", "clock", "heal", "restart"}),
      .unreachable = raft_attacks().unreachable,
      .roles = {"leader", "follower"},
      .draw_settings = draw_settings,
      .draw_workload = draw_workload,
      .linearizable = true,
      .judged_after =
          [](const Scenario& scenario) {
            const Plan plan = plan_of(scenario);
            // Most of such a run is the wait.
            return scenario.seed % 4 == 0 ? longest_apart(plan) : lamport_patience(plan.messages);
          },
      .owes = owes,
      .timely_links = TimelyLinks{.longest_delay = milliseconds(25),
                                  .elected_within = seconds(15),
                                  .observed_for = seconds(5),
                                  .adjust = expect_one_steady_leader}};
  for (const char* verb : {"campaign", "transfer_leadership", "hand_over"})
    all.survives.push_back(told(verb));
  for (const char* witness :
       {"backed_up", "refounded", "members_changed", "read_by_lease", "throttled", "kept_silent",
        "wiped", "start_refused", "bit_flipped", "misdirected", "disk_full"})
    all.unreachable.push_back({witness, "covered by fuzzing the raft protocol"});
  return all;
}

}  // namespace lockstep::sim::one_leader
