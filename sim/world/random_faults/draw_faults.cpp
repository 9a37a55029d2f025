// The faults of a scenario: a first phase of them, then everything is undone, or all but what keeps
// a minority away.
#include <algorithm>
#include <numeric>
#include <set>
#include <string>
#include <string_view>

#include "sim/scenario/fault_bound.hpp"
#include "sim/world/random_faults/attacks.hpp"
#include "sim/world/random_faults/draft_sketch.hpp"
#include "sim/world/random_faults/draw_treason.hpp"

namespace lockstep::sim {
namespace {

enum class Pace : std::uint8_t { mixed, storm, beat };

struct Phase {
  std::vector<const FaultKind*> kinds;  // that are on
  std::vector<std::uint32_t> weights;
  DraftFaults faults;
  std::set<std::string_view> remedies;  // what undoes the kinds that were drawn
  Duration now;
  Pace pace = Pace::mixed;
  bool brief = false;   // faults last about as long as an election
  bool spoils = false;  // disks may be damaged for good
};

// Swarm selection: each kind is on or off as a whole, and those that are on are not equally common.
void choose_kinds(Sketch& sketch, const Attacks& attacks, Phase& phase) {
  Dice& dice = sketch.dice;
  const auto fits = [&](const FaultKind& kind) { return kind.on(sketch.stage); };
  if (std::none_of(attacks.survives.begin(), attacks.survives.end(), fits)) return;
  while (phase.kinds.empty()) {
    for (const FaultKind& kind : attacks.survives) {
      const bool often =
          sketch.stage.members_change_often && kind.name == std::string_view("change_members");
      const bool rare = !often && kind.undone_by.empty() && kind.ending == Lasts::no;
      const bool on = dice.one_in(3) || often;
      if (!on || !kind.on(sketch.stage)) continue;
      phase.kinds.push_back(&kind);
      phase.weights.push_back(rare ? dice.pick({1u, 2u}) : dice.pick({1u, 2u, 6u}));
    }
  }
}

// Faults come at once one after the other, within an election, or with time to settle between them;
// or all of them in one of these ways.

Duration draw_gap(Dice& dice, Duration beat, Pace pace) {
  if (pace == Pace::beat) return dice.duration(beat / 2, beat * 3);
  switch (dice.below(pace == Pace::storm ? 2 : 3)) {
    case 0: return dice.duration(beat / 1000, beat / 10);
    case 1: return dice.duration(beat / 10, beat * 2);
    default: return dice.duration(beat, beat * 8);
  }
}

DraftFault draw_time(Sketch& sketch, Phase& phase) {
  Dice& dice = sketch.dice;
  const Duration beat = sketch.stage.beat;
  phase.now = phase.now + draw_gap(dice, beat, phase.pace);
  const std::uint32_t shape = dice.below(20);
  if (shape >= 3) return DraftFault::at(phase.now);
  DraftFault fault;
  const Duration period = dice.duration(beat / 4, beat * 4);
  const Duration until = phase.now + period * dice.between(2, 6);
  if (shape < 2) {
    fault.set(FaultKey::every, period);
    fault.set(FaultKey::from, phase.now);
    fault.set(FaultKey::until, until);
  } else {
    fault.set_random(dice.between(2, 6), phase.now, until);
  }
  // Half of the time others strike meanwhile.
  sketch.calm = std::max(sketch.calm, until);
  if (dice.one_in(2)) phase.now = until;
  return fault;
}

void draw_aim(Sketch& sketch) {
  Dice& dice = sketch.dice;
  sketch.stage.aim = dice.pick({Aim::anybody, Aim::anybody, Aim::ruler, Aim::some});
  if (sketch.stage.aim != Aim::some) return;
  for (std::uint32_t i = 0; i < std::min(2u, sketch.stage.nodes); ++i)
    sketch.stage.some.push_back(dice.between(1, sketch.stage.nodes));
}

void draw_fault(Sketch& sketch, Phase& phase) {
  Dice& dice = sketch.dice;
  const FaultKind& kind = *phase.kinds[dice.weighted(phase.weights)];
  DraftFault fault = draw_time(sketch, phase);
  fault.set_action(kind.name, Parameters(kind.draw(dice, sketch.stage)));
  const Lasts ending = ending_of(kind, fault.parameters());
  const Duration beat = sketch.stage.beat;
  if (ending == Lasts::must || (ending == Lasts::may && !dice.one_in(4)))
    fault.set(FaultKey::length, phase.brief ? dice.duration(beat / 2, beat * 3)
                                            : dice.duration(milliseconds(1), beat * 8));
  phase.remedies.insert(kind.undone_by.begin(), kind.undone_by.end());
  phase.spoils = phase.spoils || kind.spoils;
  sketch.loses_writes = sketch.loses_writes || kind.loses_writes;
  phase.faults.push_back(std::move(fault));
}

// `action` is a FaultType, or the name of a request.
void add_at(Phase& phase, Duration at, const auto& action, TargetList who) {
  phase.faults.emplace_back(DraftFault::at(at))
      .set_action(action, Parameters::only(std::move(who)));
}

void add_cut(Phase& phase, Duration at, const std::string& from, const std::string& to) {
  phase.faults.push_back(DraftFault::at(at, FaultType::cut, Parameters().from(from).to(to)));
}

// So many at random, by name, and those that are left.
Names draw_minority(Sketch& sketch, std::uint32_t lost, Names& core) {
  std::vector<std::uint32_t> order(sketch.stage.nodes);
  std::iota(order.begin(), order.end(), 1);
  sketch.dice.shuffle(order);
  std::sort(order.begin(), order.begin() + lost);
  std::sort(order.begin() + lost, order.end());
  Names minority;
  for (std::uint32_t i = 0; i < sketch.stage.nodes; ++i)
    (i < lost ? minority : core).push_back("n" + std::to_string(order[i]));
  return minority;
}

// Each of them and one of the core, or as many as leave it a majority, do not reach each other; all
// others do. Where every one of the core is somebody's, no leader is heard by all.
void cut_halfway(Sketch& sketch, Phase& phase) {
  sketch.restless = true;
  Names core;
  const Names lost = draw_minority(sketch, (sketch.stage.nodes - 1) / 2, core);
  if (sketch.dice.one_in(8)) {  // one of them from the leader alone
    const std::string ruler(sketch.stage.roles.front());
    add_cut(phase, sketch.calm, lost.front(), ruler);
    return add_cut(phase, sketch.calm, ruler, lost.front());
  }
  const std::size_t most = sketch.dice.one_in(6) ? 1 : (sketch.stage.nodes - 1) / 2;
  for (std::size_t i = 0; i < core.size() && i < most * lost.size(); ++i) {
    const std::string& one = lost[i % lost.size()];
    add_cut(phase, sketch.calm, one, core[i]);
    add_cut(phase, sketch.calm, core[i], one);
  }
}

// How many nodes can be lost permanently. In a Byzantine protocol they count against its fault
// bound.
std::uint32_t dispensable(const Stage& stage) {
  const std::uint32_t minority = (stage.nodes - 1) / 2;
  if (stage.format == nullptr || !stage.format->byzantine) return minority;
  if (has_culprits(stage) || has_stakes(*stage.format)) return 0;
  return std::min(minority, tolerated_traitors(*stage.format, stage.nodes));
}

// Everything is undone, but for a minority that is lost for good.
void leave_core(Sketch& sketch, const Attacks& attacks, Phase& phase) {
  Dice& dice = sketch.dice;
  const bool halfway = sketch.guarded && dice.below(7) < 2;
  const bool handover = attacks.hand_over != nullptr && dice.one_in(2);
  const std::uint32_t most = dispensable(sketch.stage);
  Names core;
  const Names lost = draw_minority(sketch, handover || dice.one_in(2) ? most : 1, core);
  const bool ruler = !handover && sketch.stage.aim != Aim::some && dice.one_in(2);
  const TargetList role = std::string(sketch.stage.roles.front());
  const TargetList whom = ruler ? role : lost;
  add_at(phase, sketch.calm, FaultType::heal, "all");
  const TargetList back = !ruler && !halfway ? core : TargetList("all");
  add_at(phase, sketch.calm, FaultType::restart, back);
  add_at(phase, sketch.calm, FaultType::resume, back);
  if (handover) {
    // Some peace first, and then whoever is about to take over may be among them.
    sketch.calm = sketch.calm + sketch.stage.beat * dice.between(3, 8);
    add_at(phase, sketch.calm, attacks.hand_over, role);
  }
  if (halfway) return cut_halfway(sketch, phase);
  switch (dice.below(sketch.guarded ? 5 : 4)) {
    case 0: add_at(phase, sketch.calm, FaultType::crash, whom); break;
    case 1: add_at(phase, sketch.calm, FaultType::pause, whom); break;
    case 2: add_at(phase, sketch.calm, FaultType::isolate, whom); break;
    default: {
      if (!sketch.guarded) return add_at(phase, sketch.calm, FaultType::isolate, whom);
      sketch.restless = true;
      phase.faults.push_back(
          DraftFault::at(sketch.calm, FaultType::isolate,
                         Parameters().who(whom).with("way", dice.pick({"in", "out"}))));
    }
  }
}

void undo(Sketch& sketch, Phase& phase) {
  const bool late_copies =
      sketch.scenario.contains("network") && sketch.scenario["network"].contains("duplicate_by");
  if (late_copies && sketch.dice.one_in(2)) {
    // Who comes back catches up while what was said long ago is still heard.
    add_at(phase, sketch.calm, FaultType::restart, "all");
    add_at(phase, sketch.calm, FaultType::resume, "all");
    sketch.calm = sketch.calm + sketch.stage.beat * sketch.dice.between(2, 8);
  }
  if (phase.remedies.contains("heal") || sketch.noisy)
    add_at(phase, sketch.calm, FaultType::heal, "all");
  if (phase.remedies.contains("restart") || sketch.scenario.contains("down"))
    add_at(phase, sketch.calm, FaultType::restart, "all");
  if (phase.remedies.contains("resume")) add_at(phase, sketch.calm, FaultType::resume, "all");
  for (const std::string_view verb : phase.remedies) {  // the protocol's own
    if (verb != "heal" && verb != "restart" && verb != "resume")
      add_at(phase, sketch.calm, verb, "all");
  }
}

// Somebody betrays them whatever else is drawn.
void draw_betrayal(Sketch& sketch, const Attacks& attacks, Phase& phase) {
  Dice& dice = sketch.dice;
  const FaultKind* kind = find_kind(attacks, "traitor");
  const FaultKind* twins = find_kind(attacks, "twins");
  if (twins != nullptr && (kind == nullptr || dice.one_in(3))) kind = twins;
  if (kind == nullptr) return;
  DraftFault fault =
      DraftFault::at(dice.duration(milliseconds(1), std::max(sketch.calm, milliseconds(2))));
  fault.set_action(kind->name, Parameters(kind->draw(dice, sketch.stage)));
  phase.faults.push_back(std::move(fault));
}

}  // namespace

void draw_faults(Sketch& sketch, const Attacks& attacks) {
  through_draft(sketch, [&](DraftSketch& typed) { draft_faults(typed, attacks); });
}

void draft_faults(DraftSketch& sketch, const Attacks& attacks) {
  Dice& dice = sketch.dice;
  Phase phase;
  const auto network = sketch.scenario.find("network");
  sketch.stage.fifo =
      network != sketch.scenario.end() && network->value("ordering", "any") == "fifo";
  choose_kinds(sketch, attacks, phase);
  const Duration beat = sketch.stage.beat;
  phase.pace = dice.pick({Pace::mixed, Pace::storm, Pace::beat});
  phase.brief = dice.one_in(3);
  draw_aim(sketch);
  if (!dice.one_in(3)) phase.now = beat * dice.between(1, 8);  // a leader first, or not even that
  const std::uint32_t most = dice.pick({3u, 16u, 40u});
  const std::uint32_t count = phase.kinds.empty() ? 0 : dice.between(1, most);
  phase.faults.reserve(count + 8);
  for (std::uint32_t i = 0; i < count; ++i) draw_fault(sketch, phase);
  sketch.calm = std::max(sketch.calm, phase.now) + draw_gap(dice, beat, phase.pace);
  if (sketch.owes) {
    // Whose disk is damaged is lost: a minority of these at most, and nobody else besides.
    if (phase.spoils) sketch.scenario["budget"] = "majority";
    if (!phase.spoils && dispensable(sketch.stage) > 0 && dice.one_in(2)) {
      leave_core(sketch, attacks, phase);
    } else {
      undo(sketch, phase);
    }
  }
  if (!sketch.stage.culprits.empty()) draw_betrayal(sketch, attacks, phase);
  if (sketch.stage.always_told != nullptr) {
    const Duration often = std::max(beat / 4, milliseconds(1));
    DraftFault& told = phase.faults.emplace_back();
    told.set(FaultKey::every, often);
    told.set(FaultKey::until, std::max(sketch.calm, often * 2));
    told.set_action(sketch.stage.always_told, Parameters::only("all"));
  }
  sketch.scenario["faults"] = Json::array();
  sketch.faults = std::move(phase.faults);
}

}  // namespace lockstep::sim
