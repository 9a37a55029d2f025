// Processes crash, lose their disks, restart and pause.
#include "sim/world/faults/processes.hpp"

#include "sim/scenario/fault_keys.hpp"
#include "sim/scenario/key.hpp"
#include "sim/scenario/parse_targets.hpp"
#include "sim/scenario/program_files.hpp"
#include "sim/world/faults/conditions.hpp"
#include "sim/world/faults/connected.hpp"
#include "sim/world/faults/killed.hpp"
#include "sim/world/faults/server_processes.hpp"
#include "sim/world/faults/server_specs.hpp"
#include "sim/world/random_faults/stage.hpp"
#include "sim/world/registry.hpp"
#include "sim/world/trace/stored_texts.hpp"

namespace lockstep::sim {
namespace {

constexpr std::uint64_t most_relapses = 1000;  // of one crash

constexpr Condition paused{
    .name = "paused",
    .undo = [](FaultInjector& faults, std::uint32_t node) { faults.world().resume(node); },
    .heals = false,
    .loses = false,
    .slows = false};

void restart(FaultInjector& faults, const EndpointSet& who) {
  EndpointSet hit;
  for (const auto node : who) {
    if (faults.is_node(node) && (!faults.world().is_up(node) || faults.is(node, condition::killed)))
      hit.push_back(node);
  }
  if (hit.empty()) return;
  faults.saw("restarted");
  faults.tell("restart", "restarted " + faults.names({hit}), hit);
  for (const auto node : hit) {
    if (faults.is(node, condition::killed)) {
      faults.relieve(node, condition::killed);
    } else {
      faults.world().restart(node);
    }
  }
}

void resume(FaultInjector& faults, const EndpointSet& who) {
  EndpointSet hit;
  for (const auto node : who) {
    if (!faults.is(node, paused)) continue;
    faults.relieve(node, paused);
    hit.push_back(node);
  }
  if (!hit.empty()) faults.tell("resume", "resumed " + faults.names({hit}), hit);
}

// At its next start, so many times, it crashes again: before the machine hears what was durable, or
// right after, with all that it did then done.
void crash_at_start(FaultInjector& faults, std::uint32_t node, std::uint32_t times,
                    Duration lasts) {
  if (times == 0) return;
  faults.at_start(node, [&faults, node, times, lasts] {
    faults.strike_again();
    faults.saw("crashed_in_recovery");
    if (faults.random().below(2) == 0) {
      faults.simulation().skip_start(node);
      faults.tell("crash", crash_text_start + faults.names({{node}}) + " as it starts", {node});
    } else {
      faults.simulation().start(node);
      crash(faults, {node});
    }
    crash_at_start(faults, node, times - 1, lasts);
    faults.put(node, condition::down);
    faults.end_after(lasts, restart_held, {.condition = &condition::down, .who = {node}});
  });
}

FaultAction read_crash(const Value& value, const ParseContext& context) {
  if (!value.json().is_object()) return Crash{read_nodes(value, context)};
  Reader reader = value.object();
  Crash crash{read_nodes(need_who(reader), context)};
  key::read(reader, "again", key::Integer{1, most_relapses}, crash.again,
            {"Number of times that the node crashes again during recovery, each time for the same "
             "duration.",
             "never"});
  const auto torn = key::read(reader, "torn", key::boolean, crash.torn,
                              "Leave a part of the write in progress on the disk.");
  if (crash.torn && !context.format.has_records) {
    torn->fail_at_key("the protocol " + context.format.name +
                      " stores nothing on disk; leave this out");
  }
  reader.finish();
  return crash;
}

// Of the write under way a part is there, or nothing.
Json draw_crash(Dice& dice, const Stage& stage) {
  Json crash = draw_bare_crash(dice, stage);
  if (!dice.one_in(2)) return crash;
  if (!crash.is_object()) {
    Json who = std::move(crash);
    crash = Json::object();
    crash["who"] = std::move(who);
  }
  crash["torn"] = true;
  return crash;
}

}  // namespace

// Once, or again and again while it recovers.
Json draw_bare_crash(Dice& dice, const Stage& stage) {
  const Json who = draw_nodes(dice, stage);
  if (!dice.one_in(5)) return who;
  Json crash = Json::object();
  crash["who"] = who;
  crash["again"] = dice.between(1, 3);
  return crash;
}

EndpointSet crash(FaultInjector& faults, const EndpointSet& who, bool torn) {
  EndpointSet hit;
  for (const auto node : who) {
    if (!faults.is_node(node) || !faults.world().is_up(node)) continue;
    hit.push_back(node);
    if (faults.world().crash(node, torn)) faults.saw("records_lost");
    faults.put(node, condition::down);
    faults.forget(node, paused);
    faults.forget(node, condition::killed);
    faults.start_as_usual(node);
  }
  if (hit.empty()) return hit;
  faults.saw("crashed");
  faults.tell("crash", crash_text_start + faults.names({hit}), hit);
  return hit;
}

EndpointSet largest_running_group(FaultInjector& faults, EndpointSet nodes) {
  std::erase_if(nodes,
                [&](auto node) { return !faults.world().is_up(node) || faults.is(node, paused); });
  EndpointSet largest;
  for (EndpointSet& group : faults.links().groups_of(nodes)) {
    if (group.size() > largest.size()) largest = std::move(group);
  }
  return largest;
}

void hold_server(FaultInjector& faults, std::uint32_t node) {
  faults.relieve(node, paused);
  faults.put(node, condition::killed);
}

Hold kill_processes(const Fault&, FaultInjector& faults, const std::vector<EndpointSet>& who) {
  Hold hold{.condition = &condition::killed};
  for (const auto node : who[0]) {
    if (!faults.world().is_up(node)) continue;
    hold_server(faults, node);
    faults.forget(node, condition::spared);
    faults.world().order(node, std::string(kill_verb));
    hold.who.push_back(node);
  }
  if (hold.who.empty()) return hold;
  faults.saw("killed");
  faults.tell("kill", "killed " + faults.names({hold.who}), hold.who);
  return hold;
}

void restart_held(FaultInjector& faults, const Hold& hold) { restart(faults, faults.still(hold)); }

constinit const FaultSpec Crash::spec{
    .key = "crash",
    .read = read_crash,
    .lasts = Lasts::may,
    .objection = [](const FaultAction& action, bool lasts) -> std::string_view {
      if (lasts || std::get<Crash>(action).again == 0) return "";
      return "'again' crashes the node during recovery, but nothing restarts it; add 'for'";
    },
    .needs_disk = false,
    .strike =
        [](const Fault& fault, FaultInjector& faults, const std::vector<EndpointSet>& who) {
          const auto& [targets, again, torn] = std::get<Crash>(fault.action);
          const EndpointSet hit = crash(faults, who[0], torn);
          for (const auto node : hit)
            crash_at_start(faults, node, again, faults.duration_of(fault).value_or(Duration(0)));
          return Hold{.condition = &condition::down, .who = hit};
        },
    .end = restart_held,
    .takes_nodes = true,
    .corrupts = Corrupts::nothing,
    .story = {.noun = "the crash", .looks = Looks::like_its_deeds},
    .aftermath = {.undone_by = Remedy::restart,
                  .leaves = nullptr,
                  .late = never_late,
                  .survivable = always},
    .draw = draw_crash,
    .drawn_lasts =
        [](const Json& drawn) {
          return drawn.is_object() && drawn.contains("again") ? Lasts::must : Lasts::may;
        }};

constinit const Condition condition::killed{
    .name = "killed",
    .undo = [](FaultInjector& faults, std::uint32_t node) { faults.world().order(node, "start"); },
    .heals = false,
    .loses = true,
    .slows = false};

constinit const FaultSpec kill_spec{
    .key = "kill",
    .read = [](const Value& value, const ParseContext& context) -> FaultAction {
      return Tell{read_nodes(value, context), std::string(kill_verb)};
    },
    .lasts = Lasts::may,
    .needs_disk = false,
    .strike = kill_processes,
    .end = restart_held,
    .takes_nodes = true,
    .corrupts = Corrupts::nothing,
    .story = {.noun = "the kill", .looks = Looks::like_its_deeds},
    .aftermath = {.undone_by = Remedy::restart,
                  .leaves = nullptr,
                  .late = never_late,
                  .survivable = always},
    .draw = nullptr};

constinit const FaultSpec Wipe::spec{
    .key = "wipe",
    .read = read_who<Wipe>,
    .lasts = Lasts::may,
    .needs_disk = true,
    .strike =
        [](const Fault&, FaultInjector& faults, const std::vector<EndpointSet>& who) {
          crash(faults, who[0]);
          for (const auto node : who[0]) {
            faults.simulation().wipe(node);
            faults.put(node, condition::altered_disk);
            faults.put(node, condition::down);
            faults.start_as_usual(node);
          }
          faults.saw("wiped");
          faults.tell("wipe", "emptied the disk of " + faults.names({who[0]}), who[0]);
          return Hold{.condition = &condition::down, .who = who[0]};
        },
    .end = restart_held,
    .takes_nodes = true,
    .corrupts = Corrupts::nothing,
    .story = {.noun = "the loss of a disk", .looks = Looks::instant},
    .aftermath = {.undone_by = Remedy::restart,
                  .leaves = nullptr,
                  .late = never_late,
                  .survivable =
                      [](const Scenario& scenario, const FaultAction&) {
                        const auto outlives =
                            protocol_named(scenario.protocol).format.outlives_disks;
                        return outlives != nullptr && outlives(scenario);
                      }},
    .draw = nullptr};

constinit const FaultSpec Restart::spec{
    .key = "restart",
    .read = read_who<Restart>,
    .lasts = Lasts::no,
    .needs_disk = false,
    .strike =
        [](const Fault&, FaultInjector& faults, const std::vector<EndpointSet>& who) {
          restart(faults, who[0]);
          return Hold{};
        },
    .end = nothing_to_end,
    .takes_nodes = false,
    .corrupts = Corrupts::nothing,
    .story = {.noun = "the restart", .looks = Looks::like_its_deeds},
    .aftermath = no_aftermath,
    .draw = draw_all};

constinit const FaultSpec Pause::spec{
    .key = "pause",
    .read = read_who<Pause>,
    .lasts = Lasts::may,
    .needs_disk = false,
    .strike =
        [](const Fault&, FaultInjector& faults, const std::vector<EndpointSet>& who) {
          // The live. One that is paused already is this strike's from here on.
          Hold hold{.condition = &paused};
          for (const auto node : who[0]) {
            if (!faults.world().is_up(node)) continue;
            faults.world().pause(node);
            faults.put(node, paused);
            hold.who.push_back(node);
          }
          if (hold.who.empty()) return hold;
          faults.saw("paused");
          faults.tell("pause", "paused " + faults.names({hold.who}), hold.who);
          return hold;
        },
    .end = [](FaultInjector& faults, const Hold& hold) { resume(faults, faults.still(hold)); },
    .takes_nodes = false,
    .corrupts = Corrupts::nothing,
    .story = {.noun = "the pause", .looks = Looks::like_its_deeds},
    .aftermath = {.undone_by = Remedy::resume,
                  .leaves = nullptr,
                  .late = never_late,
                  .survivable = always},
    .draw = draw_nodes};

constinit const FaultSpec Resume::spec{
    .key = "resume",
    .read = read_who<Resume>,
    .lasts = Lasts::no,
    .needs_disk = false,
    .strike =
        [](const Fault&, FaultInjector& faults, const std::vector<EndpointSet>& who) {
          resume(faults, who[0]);
          return Hold{};
        },
    .end = nothing_to_end,
    .takes_nodes = false,
    .corrupts = Corrupts::nothing,
    .story = {.noun = "the resumption", .looks = Looks::like_its_deeds},
    .aftermath = no_aftermath,
    .draw = nullptr};

}  // namespace lockstep::sim
