#include "sim/scenario/fault_traits.hpp"

#include <algorithm>

#include "sim/scenario/fault_type.hpp"
#include "sim/scenario/server_faults.hpp"

namespace lockstep::sim {
namespace fault_rows {

using Family = FaultTraits::Family;
using Targets = FaultTraits::Targets;
using Messages = FaultTraits::Messages;
using enum FaultTraits::Subjects;

constexpr unsigned every_subject = users_protocols | servers | maelstrom;
constexpr std::string_view without_running_node = "it met no running node";
constexpr std::string_view without_write = "it met no write";

constexpr FaultTraits request{.key = {}, .family = Family::order};
constexpr FaultTraits all[] = {
    {.key = "partition",
     .family = Family::network,
     .targets = Targets::groups,
     .messages = Messages::lost,
     .is_cut = true,
     .leads_to = {"partitioned"},
     .given_to = every_subject,
     .in_programs = {.turn = 2, .weight = 4}},
    {.key = "cut",
     .family = Family::network,
     .targets = Targets::ends,
     .messages = Messages::lost,
     .is_cut = true,
     .in_endings = true,
     .given_to = users_protocols},
    {.key = "isolate",
     .family = Family::network,
     .messages = Messages::lost,
     .is_cut = true,
     .in_endings = true,
     .given_to = users_protocols},
    {.key = "swizzle",
     .family = Family::network,
     .messages = Messages::lost,
     .given_to = users_protocols},
    {.key = "clog",
     .family = Family::network,
     .targets = Targets::ends,
     .messages = Messages::held,
     .sign = "message_clogged",
     .why_idle = "it met no message",
     .given_to = users_protocols},
    {.key = "lose",
     .family = Family::network,
     .targets = Targets::optional_ends,
     .messages = Messages::lost,
     .sign = "message_lost",
     .why_idle = "it lost no message",
     .given_to = every_subject,
     .in_programs = {.turn = 10, .weight = 1}},
    {.key = "duplicate",
     .family = Family::network,
     .targets = Targets::optional_ends,
     .messages = Messages::copied,
     .sign = "message_duplicated",
     .why_idle = "it copied no message",
     .given_to = users_protocols | maelstrom,
     .in_programs = {.turn = 12, .weight = 1}},
    {.key = "corrupt",
     .family = Family::network,
     .targets = Targets::optional_ends,
     .messages = Messages::damaged,
     .sign = "message_corrupted",
     .why_idle = "it damaged no message",
     .given_to = users_protocols},
    {.key = "reorder",
     .family = Family::network,
     .targets = Targets::optional_ends,
     .messages = Messages::reordered,
     .given_to = users_protocols | maelstrom,
     .in_programs = {.turn = 13, .weight = 1}},
    {.key = "delay",
     .family = Family::network,
     .targets = Targets::optional_ends,
     .messages = Messages::delayed,
     .sign = "message_late",
     .why_idle = "it delayed no message",
     .given_to = every_subject,
     .in_programs = {.turn = 11, .weight = 1}},
    {.key = "slow_link",
     .family = Family::network,
     .targets = Targets::ends,
     .messages = Messages::delayed,
     .given_to = users_protocols},
    {.key = "throttle",
     .family = Family::network,
     .messages = Messages::queued,
     .leads_to = {"throttled"},
     .given_to = users_protocols},
    {.key = "pause",
     .family = Family::process,
     .messages = Messages::queued,
     .in_endings = true,
     .sign = "paused",
     .why_idle = without_running_node,
     .given_to = every_subject,
     .in_programs = {.turn = 4, .weight = 3}},
    {.key = "slow_processor", .family = Family::process},
    {.key = "clock",
     .family = Family::clock,
     .leads_to = {"clock_jumped", "clock_drifted"},
     .given_to = every_subject,
     .in_programs = {.turn = 8, .weight = 1}},
    {.key = "heal", .family = Family::remedy},
    {.key = "resume", .family = Family::remedy},
    {.key = "restart",
     .family = Family::remedy,
     .in_endings = true,
     .leads_to = {"restarted", "crashed_in_recovery", "torn_tail"},
     .given_to = users_protocols},
    {.key = "kill",
     .family = Family::crash,
     .given_to = servers,
     .in_programs = {.turn = 5, .weight = 2, .hits_several = true}},
    {.key = "crash",
     .family = Family::crash,
     .in_endings = true,
     .sign = "crashed",
     .why_idle = without_running_node,
     .leads_to = {"records_lost"},
     .given_to = every_subject,
     .in_programs = {.turn = 1, .weight = 4, .hits_several = true}},
    {.key = "torn",
     .family = Family::crash,
     .variant_of = "crash",
     .given_to = servers,
     .in_programs = {.turn = 6, .weight = 2, .hits_several = true}},
    {.key = "wipe",
     .family = Family::crash,
     .keeps_victims = true,
     .leads_to = {"wiped"},
     .in_programs = {.turn = 20, .weight = 2}},
    {.key = "slow_disk",
     .family = Family::disk,
     .given_to = users_protocols | servers,
     .in_programs = {.turn = 7, .weight = 1, .hits_several = true}},
    {.key = "stall_disk",
     .family = Family::disk,
     .sign = "disk_stalled",
     .why_idle = without_write,
     .given_to = servers,
     .in_programs = {.turn = 3, .weight = 3, .hits_several = true}},
    // A node that learns of a full disk may stop writing.
    {.key = "full_disk",
     .family = Family::disk,
     .sign = "disk_full",
     .given_to = servers,
     .in_programs = {.turn = 9, .weight = 1}},
    {.key = "fail_sync",
     .family = Family::disk,
     .sign = "sync_failed",
     .why_idle = without_write,
     .given_to = servers,
     .in_programs = {.turn = 14, .weight = 2}},
    {.key = "flip",
     .family = Family::damage,
     .keeps_victims = true,
     .sign = "bit_flipped",
     .why_idle = "the disk had no record",
     .leads_to = {"start_refused"},
     .in_programs = {.turn = 21, .weight = 2}},
    {.key = "misdirect",
     .family = Family::damage,
     .keeps_victims = true,
     .sign = "misdirected",
     .why_idle = without_write},
    {.key = "flip_last",
     .family = Family::damage,
     .keeps_victims = true,
     .sign = "bit_flipped",
     .why_idle = "the disk had no record whose damage would show",
     .leads_to = {"start_refused"}},
    {.key = "lose_tail",
     .family = Family::damage,
     .sign = "tail_lost",
     .why_idle = "the disk had no last record that could be lost"},
    {.key = "traitor",
     .family = Family::byzantine,
     .keeps_victims = true,
     .leads_to = {"kept_silent", "lied", "equivocated", "replayed"}},
    {.key = "twins",
     .family = Family::byzantine,
     .keeps_victims = true,
     .sign = "twins",
     .why_idle = "it started no second copy"},
    {.key = "vitals", .family = Family::order},
    {.key = "change_members", .family = Family::order},
};

// Only unmodified servers have these. A kind with `in_programs` that is given neither to servers
// nor to Maelstrom programs is generated for servers if `fuzz.faults` names it.
constexpr std::string_view without_server = "it met no running server";
constexpr FaultTraits of_servers[] = {
    {.key = "stop",
     .family = Family::crash,
     .sign = "server_stopped",
     .why_idle = without_server,
     .in_programs = {.turn = 15, .weight = 2, .hits_several = true}},
    {.key = "kill_process",
     .family = Family::crash,
     .sign = "process_killed",
     .why_idle = without_server,
     .in_programs = {.turn = 16, .weight = 2}},
    {.key = "fail_write",
     .family = Family::disk,
     .sign = "write_failed",
     .why_idle = without_write,
     .in_programs = {.turn = 17, .weight = 2}},
    {.key = "upgrade",
     .family = Family::crash,
     .sign = "server_upgraded",
     .why_idle = without_running_node,
     .in_programs = {.turn = 18, .weight = 3, .hits_several = true}},
    {.key = "run",
     .family = Family::process,
     .sign = "task_succeeded",
     .why_idle = "its task did not run, or failed",
     .in_programs = {.turn = 19, .weight = 3}},
    {.key = "truncate",
     .family = Family::damage,
     .keeps_victims = true,
     .sign = "file_truncated",
     .why_idle = without_running_node,
     .in_programs = {.turn = 22, .weight = 2}}};

// A key that the table lacks does not compile.
constexpr FaultType named(std::string_view key) {
  std::size_t index = 0;
  while (all[index].key != key) ++index;
  return FaultType(all[index]);
}

}  // namespace fault_rows

constinit const FaultType FaultType::request{fault_rows::request};
constinit const FaultType FaultType::partition = fault_rows::named("partition");
constinit const FaultType FaultType::cut = fault_rows::named("cut");
constinit const FaultType FaultType::isolate = fault_rows::named("isolate");
constinit const FaultType FaultType::swizzle = fault_rows::named("swizzle");
constinit const FaultType FaultType::clog = fault_rows::named("clog");
constinit const FaultType FaultType::lose = fault_rows::named("lose");
constinit const FaultType FaultType::duplicate = fault_rows::named("duplicate");
constinit const FaultType FaultType::reorder = fault_rows::named("reorder");
constinit const FaultType FaultType::delay = fault_rows::named("delay");
constinit const FaultType FaultType::slow_link = fault_rows::named("slow_link");
constinit const FaultType FaultType::throttle = fault_rows::named("throttle");
constinit const FaultType FaultType::pause = fault_rows::named("pause");
constinit const FaultType FaultType::clock = fault_rows::named("clock");
constinit const FaultType FaultType::heal = fault_rows::named("heal");
constinit const FaultType FaultType::resume = fault_rows::named("resume");
constinit const FaultType FaultType::restart = fault_rows::named("restart");
constinit const FaultType FaultType::kill = fault_rows::named("kill");
constinit const FaultType FaultType::crash = fault_rows::named("crash");
constinit const FaultType FaultType::torn = fault_rows::named("torn");
constinit const FaultType FaultType::slow_disk = fault_rows::named("slow_disk");
constinit const FaultType FaultType::stall_disk = fault_rows::named("stall_disk");
constinit const FaultType FaultType::full_disk = fault_rows::named("full_disk");
constinit const FaultType FaultType::fail_sync = fault_rows::named("fail_sync");
constinit const FaultType FaultType::traitor = fault_rows::named("traitor");
constinit const FaultType FaultType::twins = fault_rows::named("twins");

bool FaultTraits::causes(std::string_view condition) const {
  return !condition.empty() && (sign == condition || std::ranges::count(leads_to, condition) > 0);
}

std::span<const FaultTraits> fault_table() { return fault_rows::all; }

const FaultTraits& fault_traits(std::string_view key) {
  for (const FaultTraits& row : fault_rows::all) {
    // Most keys differ in their length or first letter, which saves the call of memcmp().
    if (row.key.size() == key.size() && row.key[0] == key[0] && row.key == key) return row;
  }
  return fault_rows::request;
}

std::span<const FaultTraits> server_fault_table() { return fault_rows::of_servers; }

const FaultTraits& traits_for_servers(std::string_view key) {
  for (const FaultTraits& row : fault_rows::of_servers) {
    if (row.key == key) return row;
  }
  return fault_traits(key);
}

std::vector<std::string> optional_server_faults() {
  std::vector<std::string> keys;
  for (const auto rows : {server_fault_table(), fault_table()}) {
    for (const FaultTraits& row : rows) {
      if (row.in_programs.weight > 0 && row.given_to == FaultTraits::no_subject)
        keys.emplace_back(row.key);
    }
  }
  return keys;
}

std::vector<std::string> default_faults(FaultTraits::Subjects subject) {
  std::vector<std::string> keys;
  for (const FaultTraits& row : fault_table()) {
    if ((row.given_to & subject) != 0) keys.emplace_back(row.key);
  }
  return keys;
}

}  // namespace lockstep::sim
