#include "sim/real/features.hpp"

#include <algorithm>
#include <string>
#include <variant>

#include "sim/hosted/definition.hpp"
#include "sim/scenario/byzantine_declaration.hpp"
#include "sim/scenario/exploration.hpp"
#include "sim/scenario/fault_limits.hpp"
#include "sim/scenario/formats.hpp"
#include "sim/scenario/rounds.hpp"
#include "sim/world/registry.hpp"

namespace lockstep::real {
namespace {

constexpr Support differs(std::string_view how) { return {Support::Level::differs, how}; }
constexpr Support refused(std::string_view why, std::string_view remedy = "leave it out") {
  return {Support::Level::refused, why, remedy};
}

constexpr Support simulator_only = refused("only the simulator supports it");

bool replaces_a_disk(const Feature::Context& c) {
  const std::string verb = sim::key_of(c.fault->action);
  return (verb == "restore" || verb == "recover") && sim::is_built_in(c.scenario.protocol);
}

bool needs_connections_or_folders(const Feature::Context& c) {
  const auto& definition = c.scenario.format->definition;
  return definition && (definition->description().connections || definition->description().folders);
}

std::vector<Feature> protocol_features() {
  constexpr Support no_programs =
      refused("servers and Maelstrom programs run only in the simulator", "use a simulated run");
  constexpr Support only_messages =
      refused("only the simulator provides connections and folders", "use a simulated run");
  constexpr Support no_coin = refused("real nodes have no common coin", "use a simulated run");
  return {
      {.setting = "protocol",
       .label = "The protocols `maelstrom` and `programs`",
       .applies =
           [](auto& c) {
             return c.scenario.protocol == "maelstrom" || c.scenario.protocol == "programs";
           },
       .generic = no_programs,
       .lockstepd = no_programs},
      {.setting = "protocol",
       .label = "A protocol that declares connections or folders",
       .applies = needs_connections_or_folders,
       .generic = only_messages,
       .lockstepd = only_messages},
      {.setting = "protocol",
       .label = "A protocol that declares a common coin",
       .applies =
           [](auto& c) {
             return c.scenario.format->byzantine && c.scenario.format->byzantine->has_coin;
           },
       .generic = no_coin,
       .lockstepd = no_coin},
  };
}

std::vector<Feature> cluster_features() {
  return {
      {.setting = "nodes",
       .label = "More than 32 `nodes` per machine, or 256 in all",
       .applies = [](auto& c) { return c.scenario.nodes > 32 * c.hosts || c.scenario.nodes > 256; },
       .generic = refused("too many nodes", "use at most 32 per machine and 256 in all"),
       .lockstepd = refused("too many nodes", "use at most 15")},
      {.setting = "nodes",
       .label = "More than 15 `nodes`",
       .applies = [](auto& c) { return c.scenario.nodes > 15; },
       .lockstepd = refused("too many nodes", "use at most 15")},
      {.setting = "budget",
       .applies = [](auto& c) { return c.scenario.spare_majority; },
       .lockstepd = refused("the fault budget cannot be enforced")},
      {.setting = "limits",
       .applies = [](auto& c) { return c.scenario.limits != nullptr; },
       .lockstepd = refused("the limits cannot be enforced")},
      {.setting = "servers",
       .applies = [](auto& c) { return !c.scenario.servers.empty(); },
       .lockstepd = refused("all nodes start with the same configuration")},
      {.setting = "processors",
       .applies = [](auto& c) { return c.scenario.processors != nullptr; },
       .generic = differs("ignored; nodes compute at the speed of their hosts"),
       .lockstepd = differs("ignored; nodes compute at the speed of their hosts")},
      {.setting = "doubled",
       .applies = [](auto& c) { return !c.scenario.doubled.empty(); },
       .generic = simulator_only,
       .lockstepd = simulator_only},
      {.setting = "ties",
       .applies = [](auto& c) { return c.scenario.ties != sim::Ties::planned; },
       .generic = differs("the operating system orders simultaneous steps"),
       .lockstepd = refused("the operating system orders simultaneous steps")},
      {.setting = "twins",
       .label = "`twins` at the top level",
       .applies =
           [](auto& c) { return c.scenario.byzantine && !c.scenario.byzantine->twins.empty(); },
       .generic = simulator_only,
       .lockstepd = simulator_only},
      {.setting = "rounds",
       .applies =
           [](auto& c) { return c.scenario.byzantine && !c.scenario.byzantine->rounds.empty(); },
       .generic = simulator_only,
       .lockstepd = simulator_only},
      {.setting = "adversary",
       .applies = [](auto& c) { return c.scenario.byzantine && c.scenario.byzantine->adversary; },
       .generic = simulator_only,
       .lockstepd = simulator_only},
      {.setting = "limits.max_delay",
       .applies = [](auto& c) { return c.scenario.limits && c.scenario.limits->max_delay; },
       .generic = refused("a real network has no bound on delays"),
       .lockstepd = refused("a real network has no bound on delays")},
      {.setting = "schedule",
       .applies =
           [](auto& c) { return c.scenario.exploration && c.scenario.exploration->schedule; },
       .generic = simulator_only,
       .lockstepd = simulator_only},
      {.setting = "edits",
       .applies = [](auto& c) { return c.scenario.edits != nullptr; },
       .generic = simulator_only,
       .lockstepd = simulator_only},
      {.setting = "until.recovered_for",
       .applies = [](auto& c) { return c.scenario.until.recovered_for.has_value(); },
       .lockstepd = differs("ignored; the run takes its whole duration")},
      {.setting = "expect.steady",
       .applies = [](auto& c) { return c.scenario.expect.steady; },
       .lockstepd = refused("leader stability cannot be observed from outside a node")},
  };
}

std::vector<Feature> network_and_disk_features() {
  using Shape = sim::Latency::Shape;
  return {
      {.setting = "network.platform",
       .applies = [](auto& c) { return !c.scenario.network.platform.empty(); },
       .generic = simulator_only,
       .lockstepd = simulator_only},
      {.setting = "network.latency",
       .label = "An exponential `network.latency`",
       .applies = [](auto& c) { return c.scenario.network.latency.shape == Shape::exponential; },
       .lockstepd = refused("links between nodes have a fixed delay",
                            "use a constant, uniform or lognormal latency")},
      {.setting = "network.regions",
       .applies = [](auto& c) { return c.scenario.network.regions.has_value(); },
       .lockstepd =
           differs("all nodes run on this machine and delay messages to emulate the regions")},
      {.setting = "network.ordering",
       .applies = [](auto& c) { return c.scenario.network.fifo; },
       .lockstepd = differs("preserved between nodes, but not between clients and nodes")},
      {.setting = "network.bandwidth",
       .applies = [](auto& c) { return c.scenario.network.bandwidth.has_value(); },
       .lockstepd = differs("not limited")},
      {.setting = "network.bandwidth",
       .label = "`network.bandwidth` below 1 Gbps",
       .applies =
           [](auto& c) {
             return c.scenario.network.bandwidth.value_or(UINT64_MAX) < 1'000'000'000;
           },
       .lockstepd = refused("the loopback interface cannot be limited to less than 1 Gbps")},
      {.setting = "network.upload",
       .applies = [](auto& c) { return c.scenario.network.upload.has_value(); },
       .lockstepd = refused("the loopback interface cannot be limited")},
      {.setting = "network.download",
       .applies = [](auto& c) { return c.scenario.network.download.has_value(); },
       .lockstepd = refused("the loopback interface cannot be limited")},
      {.setting = "workload.connect",
       .label = "`workload.connect` with `nearest`",
       .applies = [](auto& c) { return c.scenario.workload.connect == sim::Connect::nearest; },
       .lockstepd = refused("the clients of lockstepd begin with a random node")},
      {.setting = "network.reorder",
       .applies = [](auto& c) { return !c.scenario.network.reorder.never(); },
       .lockstepd = refused("nodes communicate over TCP, which does not reorder messages")},
      {.setting = "network.duplicate_by",
       .applies = [](auto& c) { return c.scenario.network.duplicate_by > Duration(); },
       .lockstepd = refused("a duplicate is always sent right after the original")},
      {.setting = "disk.lies",
       .applies = [](auto& c) { return c.scenario.disk.lies; },
       .generic = refused("a node reports a write only after its sync"),
       .lockstepd = refused("killing a process loses no written data")},
      {.setting = "disk.bandwidth",
       .applies = [](auto& c) { return c.scenario.disk.bandwidth != 0; },
       .lockstepd = differs("ignored; nodes use this machine's disk")},
      {.setting = "disk.latency",
       .applies =
           [](auto& c) {
             return std::max(c.scenario.disk.latency.low, c.scenario.disk.latency.high) >
                    Duration();
           },
       .lockstepd =
           differs("ignored; nodes use this machine's disk, and a crash loses no written data")},
  };
}

std::vector<Feature> fault_features() {
  return {
      {.label = "A fault with the trigger `when` or `after`",
       .applies = [](auto& c) { return c.fault->when == sim::Fault::When::event; },
       .generic = differs("a node may take more steps before a triggered fault strikes"),
       .lockstepd =
           refused("a step inside a node cannot trigger a fault", "give it a time with 'at'")},
      {.faults = {"partition", "cut", "isolate", "slow_link", "heal"}},
      {.faults = {"swizzle"},
       .lockstepd = refused("only whole groups of links can be cut, all at once")},
      {.faults = {"clog"}, .lockstepd = refused("a connection cannot hold messages back")},
      {.faults = {"lose", "duplicate", "corrupt", "reorder", "delay"},
       .lockstepd = refused("loss and latency are fixed for the whole run")},
      {.faults = {"corrupt"},
       .label = "`corrupt` without `network.checksum`",
       .applies = [](auto& c) { return !c.scenario.network.checksum; },
       .generic = refused("the transport always verifies checksums"),
       .lockstepd = refused("the transport always verifies checksums")},
      {.faults = {"throttle"}, .lockstepd = refused("the loopback interface cannot be limited")},
      {.faults = {"crash", "restart", "pause", "resume", "vitals"}},
      {.faults = {"crash"},
       .label = "`crash` with `torn`",
       .applies = [](auto& c) { return std::get<sim::Crash>(c.fault->action).torn; },
       .generic = differs("torn writes are not injected"),
       .lockstepd = refused("killing a process loses no written data")},
      {.faults = {"crash"},
       .label = "`crash` with `again`",
       .applies = [](auto& c) { return std::get<sim::Crash>(c.fault->action).again > 0; },
       .lockstepd = refused("a node cannot be killed during its recovery")},
      {.faults = {"wipe"}, .lockstepd = refused("a node's data directory cannot be wiped")},
      {.faults = {"slow_disk"},
       .lockstepd = differs("the delay is added to the latency of this machine's disk")},
      {.faults = {"stall_disk"}, .lockstepd = refused("this machine's disk cannot be stalled")},
      {.faults = {"clock"}, .lockstepd = refused("nodes use this machine's clock")},
      {.faults = {"change_members"}, .lockstepd = refused("the configuration fixes the members")},
      {.faults = {"full_disk", "fail_sync", "flip", "misdirect", "flip_last", "lose_tail",
                  "slow_processor", "traitor", "twins"},
       .generic = simulator_only,
       .lockstepd = simulator_only},
      {.faults = {"tell"},
       .label = "Raft's actions `restore` and `recover`",
       .applies = replaces_a_disk,
       .generic = simulator_only,
       .lockstepd = simulator_only},
      {.faults = {"tell"},
       .label = "`fire`",
       .applies = [](auto& c) { return sim::fires_timer(c.fault->action); },
       .generic = simulator_only,
       .lockstepd = simulator_only},
      {.faults = {"tell"}, .label = "A protocol's other actions, within the limits below"},
  };
}

}  // namespace

const std::vector<Feature>& features() {
  static const std::vector<Feature> table = [] {
    std::vector<Feature> rows;
    for (const auto& part :
         {protocol_features(), cluster_features(), network_and_disk_features(), fault_features()})
      rows.insert(rows.end(), part.begin(), part.end());
    return rows;
  }();
  return table;
}

}  // namespace lockstep::real
