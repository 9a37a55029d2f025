#include "sim/world/random_faults/draw_members.hpp"

#include "sim/world/rosters.hpp"

namespace lockstep::sim {
namespace {

Json draw_new_members(Dice& dice, const Stage& stage) {
  // With fewer members there might be more liars than any quorum bears.
  if (!stage.culprits.empty()) return {{dice.pick({"add", "remove"}), node_name(stage.nodes)}};
  Json change = Json::object();
  for (const char* way : {"add", "remove"}) {
    Json who = Json::array();
    for (std::uint32_t n = 1; n <= stage.nodes; ++n)
      if (dice.one_in(3)) who.push_back(node_name(n));
    if (!who.empty()) change[way] = who;
  }
  if (change.empty()) change["add"] = node_name(dice.between(1, stage.nodes));
  if (dice.one_in(8)) change["learners"] = true;
  if (dice.one_in(8)) change["cancel"] = true;
  return change;
}

}  // namespace

std::vector<FaultKind> faults_of_members() {
  std::vector<FaultKind> kinds;
  kinds.push_back({"wipe",
                   draw_node,
                   Lasts::must,
                   {"restart"},
                   1,
                   [](const Stage& stage) { return stage.disks_are_named; },
                   true});
  kinds.push_back({"change_members",
                   draw_new_members,
                   Lasts::no,
                   {},
                   1,
                   [](const Stage& stage) { return stage.members_change; },
                   true});
  kinds.push_back({"name_members", draw_all, Lasts::no, {}, 1, [](const Stage& stage) {
                     return stage.members_are_listed;
                   }});
  return kinds;
}

void draw_rosters(Sketch& sketch, Json& config) {
  Dice& dice = sketch.dice;
  Stage& stage = sketch.stage;
  if (dice.one_in(2)) return;
  config["consent_every"] = dice.span(stage.beat / 20, stage.beat / 2);
  const bool honest = stage.culprits.empty();
  const bool may_change = honest || stage.nodes > 3 * stage.culprits.size() + 1;
  stage.members_are_listed = dice.one_in(6);
  stage.members_change = may_change && !dice.one_in(4);
  stage.members_change_often = stage.members_change && !dice.one_in(4);
  stage.disks_are_named = honest && !stage.members_are_listed;
  if (stage.members_are_listed)
    config["named"] = false;
  else
    config["members"] = honest && dice.one_in(2) ? dice.between(1, stage.nodes) : stage.nodes;
}

bool rosters_go_on(const Scenario& scenario, const Harms& harms) {
  const std::uint32_t members = roster_settings(scenario).members;
  if (members == 0) return true;
  const bool stay = members == scenario.nodes && !has_fault<ChangeMembers>(scenario);
  return harms.nodes.empty() && harms.somebody == 0 && harms.spoilt == 0 &&
         (stay || !has_fault<Wipe>(scenario));
}

}  // namespace lockstep::sim
