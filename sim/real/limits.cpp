#include "sim/real/limits.hpp"

#include <fmt/format.h>

#include "core/base/overloaded.hpp"
#include "sim/scenario/document.hpp"
#include "sim/scenario/exploration.hpp"
#include "sim/scenario/rounds.hpp"

namespace lockstep::real {
namespace {

constexpr std::size_t most_nodes_per_host = 32, most_nodes = 256;

template <class T, class... Kinds>
concept OneOf = (std::same_as<T, Kinds> || ...);

// Empty if real nodes support the fault. A new kind of fault does not compile until it is listed.
std::string_view obstacle(const sim::FaultAction& action, const sim::Network& network) {
  using namespace sim;
  return std::visit(
      Overloaded{
          [&](const Burst& burst) -> std::string_view {
            if (burst.kind != Burst::Kind::corrupt || network.checksum) return {};
            return "the transport always verifies checksums";
          },
          [](const DiskFault& fault) -> std::string_view {
            if (fault.kind == DiskFault::Kind::stall) return {};
            return "this fault cannot be injected into a real disk";
          },
          [](const Traitor&) -> std::string_view { return "a real node cannot be made Byzantine"; },
          [](const Twins&) -> std::string_view { return "two nodes cannot share an address"; },
          [](const OneOf<Partition, Cut, Isolate, Swizzle, Heal, Clog, SlowLink, Throttle, Crash,
                         Wipe, Restart, Pause, Resume, SlowDisk, ClockFault, Measure, ChangeMembers,
                         Tell> auto&) { return std::string_view(); }},
      action);
}

}  // namespace

void refuse_key(const sim::Scenario& scenario, const std::string& path, const std::string& reason) {
  throw sim::ScenarioError(scenario.file, {}, path, "real processes cannot do this: " + reason);
}

void require_possible(const sim::Scenario& scenario, std::size_t hosts) {
  if (scenario.nodes > std::min(hosts * most_nodes_per_host, most_nodes))
    refuse_key(scenario, "nodes",
               fmt::format("{} nodes are too many; use at most {} per machine and {} in all",
                           scenario.nodes, most_nodes_per_host, most_nodes));
  if (!scenario.network.platform.empty())
    refuse_key(scenario, "network.platform", "only SimGrid reads a platform file; leave it out");
  if (scenario.byzantine && !scenario.byzantine->twins.empty())
    refuse_key(scenario, "twins", "two nodes cannot share an address; leave it out");
  if (scenario.byzantine && !scenario.byzantine->rounds.empty())
    refuse_key(scenario, "rounds", "only the simulator filters messages by round; leave it out");
  if (scenario.exploration && scenario.exploration->schedule)
    refuse_key(scenario, "schedule", "only the simulator can dictate each step; leave it out");
  if (scenario.disk.lies)
    refuse_key(scenario, "disk.lies", "a node reports a write only after its sync; leave it out");
  for (std::size_t i = 0; i < scenario.faults.size(); ++i) {
    const sim::FaultAction& action = scenario.faults[i].action;
    if (const auto reason = obstacle(action, scenario.network); !reason.empty())
      refuse_key(scenario, fmt::format("faults[{}].{}", i, sim::key_of(action)),
                 fmt::format("{}; leave it out", reason));
  }
}

sim::Scenario adapt(sim::Scenario scenario, std::vector<std::string>& differences) {
  bool triggered = false, torn = false;
  for (const sim::Fault& fault : scenario.faults) {
    const auto* crash = std::get_if<sim::Crash>(&fault.action);
    torn = torn || (crash != nullptr && crash->torn);
    triggered = triggered || fault.when == sim::Fault::When::event;
  }
  if (triggered)
    differences.emplace_back("faults: a node may take more steps before a triggered fault strikes");
  if (torn) differences.emplace_back("crash: torn writes are not injected");
  if (std::exchange(scenario.ties, sim::Ties::planned) != sim::Ties::planned)
    differences.emplace_back("ties: the operating system orders simultaneous steps");
  for (const char* condition : {"message_late", "torn_tail"}) {
    if (std::erase(scenario.expect.sometimes, condition) > 0)
      differences.push_back(fmt::format("expect.sometimes: {} is not checked", condition));
  }
  return scenario;
}

}  // namespace lockstep::real
