// Clusters and faults are drawn as for Raft; here it is what the clients do, and how little the
// servers keep.
#include "sim/protocols/store/attacks.hpp"

#include "sim/protocols/raft/attacks.hpp"
#include "sim/protocols/sides.hpp"
#include "sim/protocols/store/format.hpp"
#include "sim/protocols/store/jobs/locking.hpp"

namespace lockstep::sim::store {
namespace {

const Attacks& on_raft() {
  static const Attacks attacks = raft_attacks();
  return attacks;
}

void draw_settings(Sketch& sketch) {
  on_raft().draw_settings(sketch);
  Dice& dice = sketch.dice;
  Stage& stage = sketch.stage;
  Json raft = sketch.scenario.value("config", Json::object());
  sketch.scenario.erase("setup");
  raft.erase("named");
  if (!raft.contains("members")) raft["members"] = stage.nodes;
  if (!raft.contains("snapshot_bytes")) raft["snapshot_bytes"] = dice.pick({"400 B", "4 KiB"});
  stage.takes_snapshots = true;
  stage.members_are_listed = stage.may_refound = false;
  stage.always_told = nullptr;
  Json& config = sketch.scenario["config"] = {{"raft", raft}};
  config["lease_ttl"] = dice.span(stage.beat / 2, stage.beat * 4);
  if (dice.one_in(2)) config["watch_bytes"] = dice.pick({"300 B", "1 KiB", "4 KiB"});
}

// One workload alone, or several together.
Json draw_verbs(Dice& dice) {
  const std::vector<std::vector<const char*>> workloads{{"get", "put", "cas", "delete"},
                                                        {"add", "list"},
                                                        {"transact"},
                                                        {"write", "watch"},
                                                        {"lock", "watch"},
                                                        {"lock"},
                                                        {"revoke", "use"}};
  Json mix = Json::object();
  for (std::uint32_t left = dice.pick({1U, 1U, 2U, 4U}); left > 0; --left) {
    for (const char* verb : dice.pick(workloads)) mix[verb] = dice.between(1, 4);
  }
  return mix;
}

// At the same instants. A script ends, and then nothing but time takes the last lease away.
void redraw_script(Dice& dice, const Json& mix, Json& script) {
  std::vector<std::string> verbs;
  for (const auto& [verb, weight] : mix.items()) verbs.push_back(verb);
  std::uint32_t count = 0;
  for (Json& line : script) {
    line = {{"at", line["at"]}, {"client", line["client"]}};
    const std::string verb = dice.pick(verbs);
    const std::string key = dice.pick({"k1", "k1", "k2"});
    Json value = std::to_string(++count);
    if (verb == "cas") value = Json::array({std::to_string(dice.between(1, count)), value});
    line[verb] = verb == "get" || verb == "delete" ? Json(key) : Json{{key, value}};
  }
}

void draw_workload(Sketch& sketch) {
  on_raft().draw_workload(sketch);
  Json& load = sketch.scenario["workload"];
  load.erase("value_bytes");
  load["keys"] = sketch.dice.pick({1, 2, 4});
  const Json mix = draw_verbs(sketch.dice);
  if (load.contains("script"))
    redraw_script(sketch.dice, mix, load["script"]);
  else
    load["mix"] = mix;
}

// An operation counts when its last call is answered, and a client may be in the middle of one.
std::optional<Duration> owes(const Scenario& scenario, const Harms& harms) {
  const auto one_call = on_raft().owes(side_of(scenario, "raft"), harms);
  if (!one_call) return std::nullopt;
  const Duration pauses = habits_of(scenario).ttl * LockJob::longest;
  return *one_call + (pauses + servers_of(scenario).raft.election_timeout_low * 8) * 2;
}

}  // namespace

Attacks attacks() {
  Attacks all = on_raft();
  std::erase_if(all.survives, [](const FaultKind& kind) {
    const std::string_view name = kind.name;
    return name == "name_members" || name == "backup" || name == "restore" || name == "recover";
  });
  for (const char* witness : {"backed_up", "refounded"})
    all.unreachable.push_back({witness, "covered by fuzzing the raft protocol"});
  all.draw_settings = draw_settings;
  all.draw_workload = draw_workload;
  all.owes = owes;
  return all;
}

}  // namespace lockstep::sim::store
