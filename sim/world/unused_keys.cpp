#include "sim/world/unused_keys.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <string>
#include <vector>

#include "sim/scenario/capacities.hpp"
#include "sim/scenario/document.hpp"
#include "sim/scenario/fault_spec.hpp"
#include "sim/scenario/file_workload.hpp"
#include "sim/scenario/formats.hpp"
#include "sim/scenario/scenario.hpp"
#include "sim/world/idle_remarks.hpp"

namespace lockstep::sim {
namespace {

void add_unused_key(const std::string& key, const std::string& cause, const std::string& remedy,
                    Remarks& remarks) {
  remarks.add(
      unused_key,
      fmt::format("{} has no effect, because {}; {}, or leave the key out", key, cause, remedy),
      key);
}

void warn_of_topology_keys(const Json& topology, const std::string& path, Remarks& remarks) {
  static const std::pair<const char*, std::vector<std::string>> shapes_by_key[] = {
      {"degree", {"tree", "random_regular", "barabasi_albert", "watts_strogatz"}},
      {"chance", {"erdos_renyi", "watts_strogatz"}},
      {"path", {"file"}}};
  if (!topology.is_object()) return;
  const std::string shape = topology.value("shape", "complete");
  for (const auto& [key, shapes] : shapes_by_key) {
    if (!topology.contains(key) || std::ranges::count(shapes, shape) > 0) continue;
    add_unused_key(path + "." + key, "the shape " + shape + " does not use it",
                   fmt::format("choose the shape {}", fmt::join(shapes, " or ")), remarks);
  }
}

void warn_of_workload_keys(Json workload, Remarks& remarks) {
  if (!workload.is_object()) return;
  workload.erase("clients");
  std::vector<std::string> keys;
  for (const auto& item : workload.items()) keys.push_back("workload." + item.key());
  if (keys.empty()) return;
  remarks.add(unused_key,
              fmt::format("{} {} no effect, because there are no clients; raise workload.clients",
                          fmt::join(keys, ", "), keys.size() == 1 ? "has" : "have"),
              "workload");
}

// The reader also sets this limit for a workload that has only a script.
void warn_of_empty_workload(const Scenario& scenario, Remarks& remarks) {
  if (scenario.workload.operations != 0U || !scenario.workload.script.empty()) return;
  if (scenario.resolved.empty()) return;  // a program has built it without keys
  if (!Json::parse(scenario.resolved).contains(Json::json_pointer("/workload/operations"))) return;
  remarks.add(unused_key,
              "the workload makes no request, because workload.operations is 0; raise it, or leave "
              "the workload out",
              "workload.operations");
}

void warn_of_network_keys(const Scenario& scenario, Remarks& remarks) {
  const Network& network = scenario.network;
  const auto lists_fault = [&](std::string_view kind) {
    return std::ranges::any_of(
        scenario.faults, [&](const Fault& fault) { return spec_of(fault.action).key == kind; });
  };
  if (network.duplicate_by != Network().duplicate_by && network.duplicate.never() &&
      !lists_fault("duplicate"))
    add_unused_key("network.duplicate_by", "no message is duplicated", "set network.duplicate",
                   remarks);
  if (network.reorder_by != Network().reorder_by && network.reorder.never() &&
      !lists_fault("reorder"))
    add_unused_key("network.reorder_by", "no message is held back", "set network.reorder", remarks);
  if (!network.checksum && !lists_fault("corrupt"))
    add_unused_key("network.checksum", "no message is damaged", "add the fault 'corrupt'", remarks);
  if (network.quantum && !limits_bandwidth(scenario) && network.platform.empty() &&
      !lists_fault("throttle"))
    add_unused_key("network.quantum", "the links are unlimited", "set network.bandwidth", remarks);
}

}  // namespace

void warn_of_unused_keys(const Scenario& scenario, Remarks& remarks) {
  if (scenario.format == nullptr) return;
  warn_of_network_keys(scenario, remarks);
  warn_of_empty_workload(scenario, remarks);
  if (!scenario.format->has_records && scenario.disk != Disk())
    add_unused_key("disk", "the protocol stores nothing", "let it write records", remarks);

  // Every run of a sweep comes here, so the text is parsed only if it can have such a key.
  const auto mentions = [&](const char* key) {
    return scenario.resolved.find(key) != std::string::npos;
  };
  const bool may_lack_clients = scenario.workload.clients == 0 &&
                                !takes_file_workload(*scenario.format) && mentions("workload\"");
  if (!may_lack_clients && !mentions("topology\"")) return;
  const Json written = Json::parse(scenario.resolved);
  if (may_lack_clients) warn_of_workload_keys(written.value("workload", Json()), remarks);
  warn_of_topology_keys(written.value("topology", Json()), "topology", remarks);
  // The settings of a user's protocol mean whatever its author wants.
  const Json::json_pointer in_config("/config/topology");
  if (!scenario.format->definition && written.contains(in_config))
    warn_of_topology_keys(written[in_config], "config.topology", remarks);
}

}  // namespace lockstep::sim
