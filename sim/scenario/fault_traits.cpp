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
     .in_programs = {.turn = 2, .weight = 4},
     .example = R"(`[["leader", "any"], ["rest"]]`)",
     .effect = "Cuts the links between different groups in both directions."},
    {.key = "cut",
     .family = Family::network,
     .targets = Targets::ends,
     .messages = Messages::lost,
     .is_cut = true,
     .in_endings = true,
     .given_to = users_protocols,
     .example = R"(`{ "from": "leader", "to": ["n2", "n3"] }`)",
     .effect = "Cuts links in one direction: a one-way, or asymmetric, partition."},
    {.key = "isolate",
     .family = Family::network,
     .messages = Messages::lost,
     .is_cut = true,
     .in_endings = true,
     .given_to = users_protocols,
     .example = R"(`"n3"` or `{ "who": "leader", "way": "out" }`)",
     .effect = "Cuts all links of the target."},
    {.key = "swizzle",
     .family = Family::network,
     .messages = Messages::lost,
     .given_to = users_protocols,
     .example = R"(`"majority"`)",
     .effect = "Isolates each target at a random time in the first half of `for`, and heals it in "
               "the second half."},
    {.key = "clog",
     .family = Family::network,
     .targets = Targets::ends,
     .messages = Messages::held,
     .sign = "message_clogged",
     .why_idle = "it met no message",
     .given_to = users_protocols,
     .example = R"(`{ "from": "leader", "to": "rest" }`)",
     .effect = "Holds messages in one direction, and releases all of them when the fault ends."},
    {.key = "lose",
     .family = Family::network,
     .targets = Targets::optional_ends,
     .messages = Messages::lost,
     .sign = "message_lost",
     .why_idle = "it lost no message",
     .given_to = every_subject,
     .in_programs = {.turn = 10, .weight = 1},
     .example = R"(`"1/10"` or `{ "ratio": "1/10", "from": "leader", "to": "rest" }`)",
     .effect = "Drops this fraction of messages."},
    {.key = "duplicate",
     .family = Family::network,
     .targets = Targets::optional_ends,
     .messages = Messages::copied,
     .sign = "message_duplicated",
     .why_idle = "it copied no message",
     .given_to = users_protocols | maelstrom,
     .in_programs = {.turn = 12, .weight = 1},
     .example = R"(`"1/10"`, or as for `lose`)",
     .effect = "Delivers this fraction of messages twice."},
    {.key = "corrupt",
     .family = Family::network,
     .targets = Targets::optional_ends,
     .messages = Messages::damaged,
     .sign = "message_corrupted",
     .why_idle = "it damaged no message",
     .given_to = users_protocols,
     .example = R"(`"1/10"`, or as for `lose`)",
     .effect = "Changes one byte in this fraction of messages."},
    {.key = "reorder",
     .family = Family::network,
     .targets = Targets::optional_ends,
     .messages = Messages::reordered,
     .given_to = users_protocols | maelstrom,
     .in_programs = {.turn = 13, .weight = 1},
     .example = R"(`{ "ratio": "1/3", "by": "60 ms" }`)",
     .effect = "Holds this fraction of messages back for up to `by`."},
    {.key = "delay",
     .family = Family::network,
     .targets = Targets::optional_ends,
     .messages = Messages::delayed,
     .sign = "message_late",
     .why_idle = "it delayed no message",
     .given_to = every_subject,
     .in_programs = {.turn = 11, .weight = 1},
     .example = R"(`"uniform 10..50 ms"` or `{ "by": "50 ms", "from": "n1" }`)",
     .effect = "Adds a latency that is sampled for each message."},
    {.key = "slow_link",
     .family = Family::network,
     .targets = Targets::ends,
     .messages = Messages::delayed,
     .given_to = users_protocols,
     .example = R"(`{ "from": "n1", "to": "rest", "by": "100 ms" }`)",
     .effect = "Adds a constant latency in both directions."},
    {.key = "throttle",
     .family = Family::network,
     .messages = Messages::queued,
     .leads_to = {"throttled"},
     .given_to = users_protocols,
     .example = R"(`{ "who": "leader", "bandwidth": "1 Mbps" }`)",
     .effect = "Limits the bandwidth of a node's link in both directions. Not available with a "
               "`platform`."},
    {.key = "pause",
     .family = Family::process,
     .messages = Messages::queued,
     .in_endings = true,
     .sign = "paused",
     .why_idle = without_running_node,
     .given_to = every_subject,
     .in_programs = {.turn = 4, .weight = 3},
     .example = R"(`"leader"`)",
     .effect = "Suspends the node. Incoming messages wait."},
    {.key = "slow_processor",
     .family = Family::process,
     .example = R"(`{ "who": "leader", "speed": "10 %" }`)",
     .effect = "Runs the node's steps at this fraction of their speed. Needs "
               "[`processors`](reference/scenarios.md#processors)."},
    {.key = "clock",
     .family = Family::clock,
     .leads_to = {"clock_jumped", "clock_drifted"},
     .given_to = every_subject,
     .in_programs = {.turn = 8, .weight = 1},
     .example = R"(`{ "who": "n2", "jump": "-3 s", "drift": "200 ppm" }`)",
     .effect = "Makes the node's clock `jump` forward or back, `drift` fast or slow, or both. "
               "`for` ends the drift."},
    {.key = "heal",
     .family = Family::remedy,
     .example = R"(`"all"`)",
     .effect = "Ends all network and disk faults, but does not repair damage on a disk. Also turns "
               "off the `loss`, `duplicate` and `reorder` settings of `network`."},
    {.key = "resume",
     .family = Family::remedy,
     .example = R"(`"all"`)",
     .effect = "Resumes paused nodes."},
    {.key = "restart",
     .family = Family::remedy,
     .in_endings = true,
     .leads_to = {"restarted", "crashed_in_recovery", "torn_tail"},
     .given_to = users_protocols,
     .example = R"(`"all"`)",
     .effect = "Starts the targets that are down."},
    {.key = "kill",
     .family = Family::crash,
     .given_to = servers,
     .in_programs = {.turn = 5, .weight = 2, .hits_several = true},
     .effect = "Ends all processes of a server, like `kill -9`. All writes survive."},
    {.key = "crash",
     .family = Family::crash,
     .in_endings = true,
     .sign = "crashed",
     .why_idle = without_running_node,
     .leads_to = {"records_lost"},
     .given_to = every_subject,
     .in_programs = {.turn = 1, .weight = 4, .hits_several = true},
     .example = R"(`"leader"` or `{ "who": "leader", "again": 3, "torn": true }`)",
     .effect = "Stops the node, which loses its memory and unsynced writes."},
    {.key = "torn",
     .family = Family::crash,
     .variant_of = "crash",
     .given_to = servers,
     .in_programs = {.turn = 6, .weight = 2, .hits_several = true}},
    {.key = "wipe",
     .family = Family::crash,
     .keeps_victims = true,
     .leads_to = {"wiped"},
     .in_programs = {.turn = 20, .weight = 2},
     .example = R"(`"n3"`)",
     .effect = "Crashes the node and erases its disk, even if it is already down."},
    {.key = "slow_disk",
     .family = Family::disk,
     .given_to = users_protocols | servers,
     .in_programs = {.turn = 7, .weight = 1, .hits_several = true},
     .example = R"(`{ "who": "leader", "latency": "200 ms" }`)",
     .effect = "Replaces the disk's latency."},
    {.key = "stall_disk",
     .family = Family::disk,
     .sign = "disk_stalled",
     .why_idle = without_write,
     .given_to = servers,
     .in_programs = {.turn = 3, .weight = 3, .hits_several = true},
     .example = R"(`"leader"`)",
     .effect = "Blocks all writes. They continue when the fault ends."},
    // A node that learns of a full disk may stop writing.
    {.key = "full_disk",
     .family = Family::disk,
     .sign = "disk_full",
     .given_to = servers,
     .in_programs = {.turn = 9, .weight = 1},
     .example = R"(`"minority"`)",
     .effect = "Rejects work that needs disk space."},
    {.key = "fail_sync",
     .family = Family::disk,
     .sign = "sync_failed",
     .why_idle = without_write,
     .given_to = servers,
     .in_programs = {.turn = 14, .weight = 2},
     .example = R"(`"leader"`)",
     .effect = "Fails the next sync, which terminates the node. With `for`, the node restarts that "
               "long after the failure."},
    {.key = "flip",
     .family = Family::damage,
     .keeps_victims = true,
     .sign = "bit_flipped",
     .why_idle = "the disk had no record",
     .leads_to = {"start_refused"},
     .in_programs = {.turn = 21, .weight = 2},
     .example = R"(`"n3"`)",
     .effect = "Flips one bit of durable data. An unmodified server is killed first."},
    {.key = "misdirect",
     .family = Family::damage,
     .keeps_victims = true,
     .sign = "misdirected",
     .why_idle = without_write,
     .example = R"(`"n3"`)",
     .effect = "Sends the next write to the wrong place in the log."},
    {.key = "flip_last",
     .family = Family::damage,
     .keeps_victims = true,
     .sign = "bit_flipped",
     .why_idle = "the disk had no record whose damage would show",
     .leads_to = {"start_refused"},
     .example = R"(`"n3"`)",
     .effect = "Crashes the node and flips one bit of its last record."},
    {.key = "lose_tail",
     .family = Family::damage,
     .sign = "tail_lost",
     .why_idle = "the disk had no last record that could be lost",
     .example = R"(`"n3"` or `{ "who": "leader", "records": 5, "unreplicated": true }`)",
     .effect = "Crashes the node and removes durable records from the end of its log."},
    {.key = "traitor",
     .family = Family::byzantine,
     .keeps_victims = true,
     .leads_to = {"kept_silent", "lied", "equivocated", "replayed"},
     .example = R"(`{ "who": "n5", "does": [ { "lie": { "field": "term", "add": 1 } } ] }`)",
     .effect = "Makes the node Byzantine: an [adversary](reference/scenarios.md#adversaries) "
               "alters its messages to other nodes."},
    {.key = "twins",
     .family = Family::byzantine,
     .keeps_victims = true,
     .sign = "twins",
     .why_idle = "it started no second copy",
     .example = R"(`"n3"` or `{ "who": "n3", "second": ["n4", "n5"] }`)",
     .effect =
         "Starts a second copy of the node under the same id. The nodes in `second` talk to the "
         "copy and all others to the original. In the short form, both talk to all nodes."},
    {.key = "vitals",
     .family = Family::order,
     .example = R"(`{ "who": "n4", "cpu": "85 %", "memory": "50 %" }`)",
     .effect = "Advanced Bully: sets the health metrics that the node measures from now on."},
    {.key = "change_members",
     .family = Family::order,
     .effect = "Changes the committed membership."},
};

// Only unmodified servers have these. A kind with `in_programs` that is given neither to servers
// nor to Maelstrom programs is generated for servers if `fuzz.faults` names it.
constexpr std::string_view without_server = "it met no running server";
constexpr FaultTraits of_servers[] = {
    {.key = "stop",
     .family = Family::crash,
     .sign = "server_stopped",
     .why_idle = without_server,
     .in_programs = {.turn = 15, .weight = 2, .hits_several = true},
     .effect = "Stops a server gracefully, with `SIGTERM`."},
    {.key = "kill_process",
     .family = Family::crash,
     .sign = "process_killed",
     .why_idle = without_server,
     .in_programs = {.turn = 16, .weight = 2},
     .effect = "Kills one process of a server."},
    {.key = "fail_write",
     .family = Family::disk,
     .sign = "write_failed",
     .why_idle = without_write,
     .in_programs = {.turn = 17, .weight = 2},
     .effect = "Fails a server's next write to a file with `EIO`."},
    {.key = "upgrade",
     .family = Family::crash,
     .sign = "server_upgraded",
     .why_idle = without_running_node,
     .in_programs = {.turn = 18, .weight = 3, .hits_several = true},
     .effect = "Stops a server, after which the node runs its [next "
               "version](reference/programs.md#upgrades-and-tasks)."},
    {.key = "run",
     .family = Family::process,
     .sign = "task_succeeded",
     .why_idle = "its task did not run, or failed",
     .in_programs = {.turn = 19, .weight = 3},
     .effect = "Runs a [task](reference/programs.md#upgrades-and-tasks) on the node."},
    {.key = "truncate",
     .family = Family::damage,
     .keeps_victims = true,
     .sign = "file_truncated",
     .why_idle = without_running_node,
     .in_programs = {.turn = 22, .weight = 2},
     .effect = "Kills a server, after which a [file loses its "
               "end](reference/programs.md#damaged-disks)."}};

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
