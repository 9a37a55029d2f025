#include "sim/world/unused_settings.hpp"

#include <algorithm>
#include <string>
#include <string_view>
#include <vector>

#include "sim/scenario/document.hpp"
#include "sim/scenario/formats.hpp"
#include "sim/scenario/program_files.hpp"
#include "sim/scenario/protocol_description.hpp"
#include "sim/scenario/scenario.hpp"
#include "sim/scenario/suggest.hpp"
#include "sim/world/fabric/platform_config.hpp"
#include "sim/world/idle_remarks.hpp"
#include "sim/world/outcome.hpp"
#include "sim/world/run_remarks.hpp"
#include "sim/world/unused_keys.hpp"
#include "sim/world/utilisation.hpp"

namespace lockstep::sim {
namespace {

constexpr RemarkKind assumed_regions{"assumed_regions", Severity::note};
constexpr RemarkKind distant_connections{"distant_connections", Severity::note};
constexpr RemarkKind unused_platform_setting{"unused_platform_setting"};
constexpr RemarkKind unused_resource{"unused_resource"};

// Such clients send to all nodes, or are a part of the protocol.
bool clients_choose_their_nodes(const ProtocolFormat& format) {
  const hosted::Service* const service = hosted::service_of(format);
  return format.byzantine || (service != nullptr && service->open_clients);
}

void note_regions(const Scenario& scenario, Remarks& remarks) {
  const auto& regions = scenario.network.regions;
  if (!regions || scenario.format == nullptr) return;
  if (!regions->note.empty()) remarks.add(assumed_regions, regions->note);
  const Workload& load = scenario.workload;
  if (clients_choose_their_nodes(*scenario.format)) {
    if (load.connect == Connect::nearest) {
      remarks.add(unused_key,
                  "workload.connect has no effect, because the clients of this protocol choose "
                  "their nodes themselves",
                  "workload.connect");
    }
  } else if (!load.connect && load.clients > 0 && scenario.nodes > 1) {
    remarks.add(distant_connections,
                std::string("each client connects to ") +
                    (runs_programs(*scenario.format) ? "a node" : "a random node") +
                    ", whatever its region; set workload.connect to \"nearest\", or to \"random\" "
                    "if you mean that");
  }
}

}  // namespace

std::vector<std::string> scenario_notes(const Scenario& scenario) {
  Remarks remarks;
  note_regions(scenario, remarks);
  return remarks.lines();
}

void add_scenario_notes(const Scenario& scenario, Outcome& outcome) {
  note_regions(scenario, outcome.remarks);
  warn_of_unused_keys(scenario, outcome.remarks);
}

void warn_of_unused_settings(const Scenario& scenario, Outcome& outcome) {
  add_scenario_notes(scenario, outcome);
  if (const std::string& platform = scenario.network.platform; !platform.empty()) {
    for (const std::string& warning : read_platform_config(platform).warnings)
      add_by_text(unused_platform_setting, warning, outcome.remarks);
  }
  if (scenario.doubled.empty() || !outcome.utilisation) return;
  std::vector<std::string> titles;
  for (const ResourceUse& use : outcome.utilisation->resources) titles.push_back(title_of(use));
  for (const std::string& name : scenario.doubled) {
    if (std::ranges::count(titles, name) > 0) continue;
    outcome.remarks.add(
        unused_resource,
        "doubled: the run used no resource " + in_quotes(name) + "; " + suggestion(name, titles),
        name);
  }
}

}  // namespace lockstep::sim
