// Disks are slow, full, stuck or wrong. What is on them is found out at a start.
#include "sim/scenario/fault_keys.hpp"
#include "sim/scenario/key.hpp"
#include "sim/scenario/parse_parts.hpp"
#include "sim/scenario/parse_targets.hpp"
#include "sim/scenario/program_files.hpp"
#include "sim/world/faults/conditions.hpp"
#include "sim/world/faults/processes.hpp"
#include "sim/world/random_faults/harms.hpp"
#include "sim/world/random_faults/stage.hpp"

namespace lockstep::sim {
namespace {

constexpr Condition slow_disk{
    .name = "slow disk",
    .undo = [](FaultInjector& faults, std::uint32_t n) { faults.world().slow_disk(n, {}); },
    .heals = true,
    .loses = false,
    .slows = true};
constexpr Condition stalled_disk{
    .name = "stalled disk",
    .undo = [](FaultInjector& faults,
               std::uint32_t n) { faults.simulation().stall_disk(n, false); },
    .heals = true,
    .loses = false,
    .slows = true};
constexpr Condition full_disk{
    .name = "full disk",
    .undo = [](FaultInjector& faults, std::uint32_t n) { faults.simulation().fill_disk(n, false); },
    .heals = true,
    .loses = false,
    .slows = false};
constexpr Condition misdirecting_disk{
    .name = "misdirecting disk",
    .undo = [](FaultInjector& faults, std::uint32_t n) { faults.simulation().misdirect(n, false); },
    .heals = true,
    .loses = false,
    .slows = false};

void leave_bad_disks(const FaultAction& action, std::uint32_t nodes, Harms& harms) {
  harms.bad_disks = true;
  harms.lose(reach_of(target_lists(action).front(), nodes));
}

constexpr FaultAftermath lost_until_healed{
    .undone_by = Remedy::heal, .leaves = leave_bad_disks, .late = never_late, .survivable = always};

template <DiskFault::Kind kind>
FaultAction read_disk_fault(const Value& value, const ParseContext& context) {
  return DiskFault{read_nodes(value, context), kind};
}

Hold next_write(FaultInjector& faults, std::string_view kind, const char* what,
                const Condition& condition, const EndpointSet& who) {
  faults.tell(kind, "the next write of " + faults.names({who}) + " " + what, who);
  return {.condition = &condition, .who = who};
}

// An error of a sync is final: nobody knows what of it is down, so the node ends.
Hold fail_sync(const Fault& fault, FaultInjector& faults, const std::vector<EndpointSet>& who) {
  for (const auto node : who[0]) {
    faults.simulation().fail_sync(node, true);
    faults.put(node, condition::failing_disk);
    faults.at_sync(node, [&faults, node, lasts = faults.duration_of(fault)] {
      faults.relieve(node, condition::failing_disk);
      faults.strike_again();
      faults.saw("sync_failed");
      crash(faults, {node}, true);
      if (lasts)
        faults.end_after(*lasts, restart_held, {.condition = &condition::down, .who = {node}});
    });
  }
  faults.tell("fail_sync", "the next sync of " + faults.names({who[0]}) + " fails", who[0]);
  return {.condition = &condition::down, .who = who[0]};
}

// A server's disk has files in place of records (server_specs.hpp).
FaultAction read_flip(const Value& value, const ParseContext& context) {
  if (runs_programs(context.format)) return read_tell("flip", value, context);
  return read_disk_fault<DiskFault::Kind::flip>(value, context);
}

Hold flip(const Fault&, FaultInjector& faults, const std::vector<EndpointSet>& who) {
  EndpointSet hit;
  for (const auto node : who[0]) {
    if (!faults.simulation().flip(node)) continue;
    faults.put(node, condition::altered_disk);
    hit.push_back(node);
  }
  const std::string names = faults.names({hit.empty() ? who[0] : hit});
  if (hit.empty()) {
    faults.tell("skipped", "nothing on the disk of " + names + " to damage yet", {});
    return {};
  }
  faults.saw("bit_flipped");
  faults.tell("flip", "a bit flips on the disk of " + names, hit);
  return {};
}

Hold flip_last(const Fault&, FaultInjector& faults, const std::vector<EndpointSet>& who) {
  crash(faults, who[0]);
  for (const auto node : who[0]) {
    const std::string name = faults.names({{node}});
    faults.put(node, condition::down);
    if (!faults.simulation().flip_last(node)) {
      faults.tell("skipped", "no last record of " + name + " whose damage would show", {});
      continue;
    }
    faults.put(node, condition::altered_disk);
    faults.saw("bit_flipped");
    faults.tell("flip_last", "a bit flips in the last record of " + name, {node});
  }
  return {.condition = &condition::down, .who = who[0]};
}

FaultAction read_lose_tail(const Value& value, const ParseContext& context) {
  constexpr std::uint64_t most_records = 1'000'000;
  if (!value.json().is_object()) return read_disk_fault<DiskFault::Kind::lose_tail>(value, context);
  Reader reader = value.object();
  DiskFault fault{read_nodes(need_who(reader), context), DiskFault::Kind::lose_tail};
  key::read(reader, "records", key::Integer{1, most_records}, fault.records,
            "The most records that are removed.");
  key::read(reader, "unreplicated", key::boolean, fault.unreplicated,
            "Also remove records that no intact majority has. Otherwise some protocols [lose only "
            "replicated records](explanation/faults.md#disks).");
  reader.finish();
  return fault;
}

Hold lose_tail(const Fault& fault, FaultInjector& faults, const std::vector<EndpointSet>& who) {
  crash(faults, who[0]);
  for (const auto node : who[0]) {
    const std::string name = faults.names({{node}});
    const auto lost = faults.simulation().lose_tail(node, std::get<DiskFault>(fault.action));
    faults.put(node, condition::down);
    if (lost.records == 0) {
      faults.tell("skipped",
                  lost.only_replicated ? "no intact majority has the last record of " + name
                                       : "no record on the disk of " + name + " to lose",
                  {});
      continue;
    }
    if (!lost.only_replicated) faults.put(node, condition::altered_disk);
    faults.saw("tail_lost");
    faults.tell("lose_tail",
                "the disk of " + name + " loses its last " +
                    (lost.records == 1 ? "record" : std::to_string(lost.records) + " records"),
                {node});
  }
  return {.condition = &condition::down, .who = who[0]};
}

Json draw_lose_tail(Dice& dice, const Stage& stage) {
  Json loss = Json::object();
  loss["who"] = draw_node(dice, stage);
  loss["records"] = dice.pick({1, 2, 5, 50});
  return loss;
}

constexpr FaultAftermath down_until_restarted{
    .undone_by = Remedy::restart, .leaves = nullptr, .late = never_late, .survivable = always};

Json draw_slow_disk(Dice& dice, const Stage& stage) {
  Json slow = Json::object();
  slow["who"] = draw_nodes(dice, stage);
  slow["latency"] = dice.span(milliseconds(1), stage.beat * 4);
  return slow;
}

}  // namespace

constinit const Condition condition::failing_disk{
    .name = "failing disk",
    .undo = [](FaultInjector& faults, std::uint32_t n) { faults.simulation().fail_sync(n, false); },
    .heals = true,
    .loses = true,
    .slows = false};

constinit const FaultSpec SlowDisk::spec{
    .key = "slow_disk",
    .read = [](const Value& value, const ParseContext& context) -> FaultAction {
      Reader reader = value.object();
      SlowDisk slow{
          read_nodes(need_who(reader), context),
          key::get(reader, "latency", key::positive_duration, "The time that each sync takes.")};
      reader.finish();
      return slow;
    },
    .lasts = Lasts::may,
    .needs_disk = false,
    .strike =
        [](const Fault& fault, FaultInjector& faults, const std::vector<EndpointSet>& who) {
          const Duration latency = std::get<SlowDisk>(fault.action).latency;
          for (const auto node : who[0]) {
            faults.world().slow_disk(node, latency);
            faults.put(node, slow_disk);
          }
          faults.tell("slow_disk",
                      "disk of " + faults.names({who[0]}) + " takes " + to_text(latency), who[0]);
          return Hold{.condition = &slow_disk, .who = who[0]};
        },
    .end = [](FaultInjector& faults,
              const Hold& hold) { faults.relieve(hold, "disk of ", " is as before"); },
    .takes_nodes = false,
    .corrupts = Corrupts::nothing,
    .story = {.noun = "the slowdown", .looks = Looks::slow},
    .aftermath = unclear_until_healed,
    .draw = draw_slow_disk};

constinit const FaultSpec DiskFault::specs[] = {
    {.key = "stall_disk",
     .read = read_disk_fault<Kind::stall>,
     .lasts = Lasts::may,
     .needs_disk = true,
     .strike =
         [](const Fault&, FaultInjector& faults, const std::vector<EndpointSet>& who) {
           for (const auto node : who[0]) {
             faults.simulation().stall_disk(node, true);
             faults.put(node, stalled_disk);
           }
           return next_write(faults, "stall_disk", "does not end", stalled_disk, who[0]);
         },
     .end = [](FaultInjector& faults,
               const Hold& hold) { faults.relieve(hold, "disk of ", " goes on"); },
     .takes_nodes = false,
     .corrupts = Corrupts::nothing,
     .story = {.noun = "the stall", .looks = Looks::slow},
     .aftermath = lost_until_healed,
     .draw = draw_nodes},
    {.key = "full_disk",
     .read = read_disk_fault<Kind::full>,
     .lasts = Lasts::may,
     .needs_disk = true,
     .strike =
         [](const Fault&, FaultInjector& faults, const std::vector<EndpointSet>& who) {
           for (const auto node : who[0]) {
             faults.simulation().fill_disk(node, true);
             faults.put(node, full_disk);
           }
           return next_write(faults, "full_disk", "finds no room", full_disk, who[0]);
         },
     .end = [](FaultInjector& faults,
               const Hold& hold) { faults.relieve(hold, "disk of ", " has room"); },
     .takes_nodes = false,
     .corrupts = Corrupts::nothing,
     .story = {.noun = "the full disk", .looks = Looks::rough},
     .aftermath = lost_until_healed,
     .draw = draw_nodes},
    {.key = "fail_sync",
     .read = read_disk_fault<Kind::fail_sync>,
     .lasts = Lasts::may,
     .needs_disk = true,
     .strike = fail_sync,
     .end = restart_held,
     .takes_nodes = true,
     .corrupts = Corrupts::nothing,
     .story = {.noun = "the disk fault", .looks = Looks::instant},
     .aftermath = {.undone_by = Remedy::heal_and_restart,
                   .leaves = nullptr,
                   .late = never_late,
                   .survivable = always},
     .draw = draw_nodes},
    {.key = "flip",
     .read = read_flip,
     .lasts = Lasts::no,
     .needs_disk = true,
     .strike = flip,
     .end = nothing_to_end,
     .takes_nodes = true,
     .corrupts = Corrupts::disk,
     .story = {.noun = "the disk fault", .looks = Looks::instant},
     .aftermath =
         {.undone_by = Remedy::none, .leaves = nullptr, .late = never_late, .survivable = always},
     .draw = draw_node,
     .least_nodes = 3},
    {.key = "misdirect",
     .read = read_disk_fault<Kind::misdirect>,
     .lasts = Lasts::no,
     .needs_disk = true,
     .strike =
         [](const Fault&, FaultInjector& faults, const std::vector<EndpointSet>& who) {
           for (const auto node : who[0]) {
             faults.simulation().misdirect(node, true);
             faults.put(node, misdirecting_disk);
             faults.put(node, condition::altered_disk);
           }
           return next_write(faults, "misdirect", "lands elsewhere", misdirecting_disk, who[0]);
         },
     .end = nothing_to_end,
     .takes_nodes = true,
     .corrupts = Corrupts::disk,
     .story = {.noun = "the disk fault", .looks = Looks::instant},
     .aftermath =
         {.undone_by = Remedy::none, .leaves = nullptr, .late = never_late, .survivable = always},
     .draw = draw_node,
     .least_nodes = 3},
    {.key = "flip_last",
     .read = read_disk_fault<Kind::flip_last>,
     .lasts = Lasts::may,
     .needs_disk = true,
     .strike = flip_last,
     .end = restart_held,
     .takes_nodes = true,
     .corrupts = Corrupts::disk,
     .story = {.noun = "the disk fault", .looks = Looks::instant},
     .aftermath = down_until_restarted,
     .draw = draw_node,
     .least_nodes = 3,
     .yields_to_request = true},
    {.key = "lose_tail",
     .read = read_lose_tail,
     .lasts = Lasts::may,
     .needs_disk = true,
     .strike = lose_tail,
     .end = restart_held,
     .takes_nodes = true,
     .corrupts = Corrupts::nothing,
     .story = {.noun = "the loss of records", .looks = Looks::instant},
     .aftermath = down_until_restarted,
     .draw = draw_lose_tail,
     .least_nodes = 3,
     .yields_to_request = true}};

}  // namespace lockstep::sim
