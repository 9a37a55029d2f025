#include "sim/world/random_faults/lasting_faults.hpp"

#include <algorithm>
#include <set>
#include <string>
#include <variant>
#include <vector>

#include "sim/scenario/fault_spec.hpp"
#include "sim/scenario/formats.hpp"

namespace lockstep::sim {
namespace {

// Faults of single links must name their nodes, so they aim at the leader through the highest node.
// That node wins a Bully election. A protocol with random elections is told to hand over to it.
void let_highest_node_lead(Sketch& sketch) {
  const Stage& stage = sketch.stage;
  const std::string& hand_over = stage.format->verb_with_to;
  if (hand_over.empty()) return;
  sketch.scenario["faults"].push_back(
      {{"at", to_text(sketch.calm - stage.beat)}, {hand_over, {{"to", node_name(stage.nodes)}}}});
}

// Each link between one node and the others is cut in neither, one or both directions. If the
// majority can spare another node, that one may get a bad disk.
void draw_one_way_cuts(Sketch& sketch) {
  Dice& dice = sketch.dice;
  const std::uint32_t nodes = sketch.stage.nodes;
  const std::uint32_t one = dice.one_in(2) ? nodes : dice.between(1, nodes);
  if (one == nodes) let_highest_node_lead(sketch);
  const bool is_heard_by_all = dice.one_in(2);
  Json deaf_to = Json::array();
  Json mute_to = Json::array();
  for (std::uint32_t other = 1; other <= nodes; ++other) {
    if (other != one && dice.one_in(2)) deaf_to.push_back(node_name(other));
    if (other != one && !is_heard_by_all && dice.one_in(2)) mute_to.push_back(node_name(other));
  }
  const auto cut = [&](const Json& from, const Json& to) {
    sketch.scenario["faults"].push_back(
        {{"at", to_text(sketch.calm)}, {"cut", {{"from", from}, {"to", to}}}});
  };
  if (!deaf_to.empty()) cut(deaf_to, node_name(one));
  if (!mute_to.empty()) cut(node_name(one), mute_to);
  if (nodes < 5 || dice.one_in(4)) return;
  const char* const fault = dice.pick({"full_disk", "stall_disk"});
  const std::uint32_t other = (one - 1 + dice.between(1, nodes - 1)) % nodes + 1;
  sketch.scenario["faults"].push_back({{"at", to_text(sketch.calm)}, {fault, node_name(other)}});
}

// The leader is heard by all and hears a bare majority, of which one node has a bad disk.
void draw_hollow_majority(Sketch& sketch) {
  let_highest_node_lead(sketch);
  const std::uint32_t nodes = sketch.stage.nodes;
  const std::uint32_t bad = sketch.dice.between(1, nodes - 1);
  const char* const fault = sketch.dice.pick({"full_disk", "stall_disk"});
  Json deaf_to = Json::array();
  for (std::uint32_t i = 0; i < (nodes - 1) / 2; ++i)
    deaf_to.push_back(node_name((bad + i) % (nodes - 1) + 1));
  Json& faults = sketch.scenario["faults"];
  faults.push_back(
      {{"at", to_text(sketch.calm)}, {"cut", {{"from", deaf_to}, {"to", node_name(nodes)}}}});
  faults.push_back({{"at", to_text(sketch.calm)}, {fault, node_name(bad)}});
}

// Adds the nodes that all strikes of the fault can hit.
void add_targets(Reach& sum, const Fault& fault, const std::vector<Target>& targets,
                 std::uint32_t nodes) {
  const Reach reach = reach_of(targets, nodes);
  sum.nodes.insert(reach.nodes.begin(), reach.nodes.end());
  const std::int64_t unnamed = reach.rest ? nodes : reach.somebody * strikes_of(fault);
  sum.somebody += static_cast<std::uint32_t>(std::min<std::int64_t>(unnamed, nodes));
}

Reach unusable_nodes(const Scenario& scenario, const Harms& harms) {
  Reach lost{{}, harms.spoilt};
  for (const Fault& fault : scenario.faults) {
    if (const auto* wipe = std::get_if<Wipe>(&fault.action))
      add_targets(lost, fault, wipe->who, scenario.nodes);
  }
  const std::uint32_t minority = (scenario.nodes - 1) / 2;
  if (scenario.spare_majority && lost.size() > minority) lost = {{}, minority};
  lost.nodes.insert(harms.nodes.begin(), harms.nodes.end());
  lost.somebody += harms.somebody;
  return lost;
}

}  // namespace

void undo_everything(Sketch& sketch) {
  for (const char* remedy : {"heal", "restart", "resume"})
    sketch.scenario["faults"].push_back({{"at", to_text(sketch.calm)}, {remedy, "all"}});
}

Json draw_victims(Sketch& sketch) {
  Dice& dice = sketch.dice;
  const std::uint32_t nodes = sketch.stage.nodes;
  if (dice.one_in(2)) return sketch.stage.roles.front();
  const std::uint32_t count = dice.between(1, std::max(1U, (nodes - 1) / 2));
  const std::uint32_t highest = dice.one_in(2) ? nodes : dice.between(count, nodes);
  Json victims = Json::array();
  for (std::uint32_t i = 0; i < count; ++i) victims.push_back(node_name(highest - i));
  return victims;
}

bool can_lose_a_node(const Sketch& sketch) {
  return sketch.owes && !sketch.still && sketch.stage.nodes >= 3 &&
         !sketch.scenario.contains("budget");
}

void draw_lasting_harm(Sketch& sketch) {
  Dice& dice = sketch.dice;
  undo_everything(sketch);
  sketch.restless = true;
  sketch.calm = sketch.calm + sketch.stage.beat * dice.between(1, 12);
  if (sketch.stage.nodes >= 5 && dice.one_in(3)) return draw_hollow_majority(sketch);
  const std::string kind = dice.pick({"full_disk", "stall_disk", "isolate", "cut", "cut"});
  if (kind == "cut") return draw_one_way_cuts(sketch);
  Json target = draw_victims(sketch);
  if (kind == "isolate") target = {{"who", target}, {"way", dice.pick({"in", "out"})}};
  sketch.scenario["faults"].push_back({{"at", to_text(sketch.calm)}, {kind, target}});
}

void draw_loss_during_changes(Sketch& sketch) {
  Dice& dice = sketch.dice;
  const Duration beat = sketch.stage.beat;
  std::vector<std::string> changing;
  for (std::uint32_t n = 1; n <= sketch.stage.nodes; ++n) changing.push_back(node_name(n));
  dice.shuffle(changing);
  changing.resize(changing.size() - 2);  // two permanent voters outvote the victim
  const std::string victim = changing.front();
  undo_everything(sketch);
  const Duration loss = sketch.calm + beat * dice.between(2, 12);
  Json& faults = sketch.scenario["faults"];
  const auto change_at = [&](Duration at) {
    const char* const way = dice.pick({"add", "remove"});
    faults.push_back({{"at", to_text(at)}, {"change_members", {{way, dice.pick(changing)}}}});
  };
  for (std::uint32_t left = dice.below(6); left > 0; --left)
    change_at(loss * dice.between(1, 1000) / 1000);
  change_at(loss - dice.duration(beat / 100, beat));
  if (dice.one_in(2)) {
    const Duration wipe = loss - dice.duration(beat / 8, dice.one_in(2) ? beat : loss / 2);
    faults.push_back({{"at", to_text(wipe)}, {"wipe", victim}, {"for", to_text(beat / 10)}});
  }
  const char* const fault = dice.pick({"crash", "crash", "isolate", "full_disk", "stall_disk"});
  faults.push_back({{"at", to_text(loss)}, {fault, victim}});
  sketch.calm = loss + dice.duration(beat / 100, beat * 6);
  change_at(sketch.calm);
}

std::uint32_t lost_or_wiped(const Scenario& scenario, const Harms& harms) {
  return unusable_nodes(scenario, harms).size();
}

// At worst every unusable node is a voter, and every other node has left if it can.
bool voters_keep_majority(const Scenario& scenario, const Harms& harms, std::uint32_t members) {
  const Reach lost = unusable_nodes(scenario, harms);
  Reach absent = lost;
  for (const Fault& fault : scenario.faults) {
    if (const auto* change = std::get_if<ChangeMembers>(&fault.action))
      add_targets(absent, fault, change->second, scenario.nodes);
  }
  std::erase_if(absent.nodes, [&](std::uint32_t node) { return node > members; });
  return lost.size() == 0 || members > absent.size() + lost.size();
}

}  // namespace lockstep::sim
