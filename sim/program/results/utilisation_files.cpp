#include "sim/program/results/utilisation_files.hpp"

#include <fmt/core.h>

#include <map>

#include "core/text/csv_cell.hpp"
#include "sim/world/utilisation.hpp"

namespace lockstep::sim {

nlohmann::ordered_json bottleneck_json(const Outcome& outcome) {
  if (!outcome.utilisation) return nullptr;
  const Bottleneck bottleneck = find_bottleneck(*outcome.utilisation);
  nlohmann::ordered_json json{{"state", name_of(bottleneck.state)},
                              {"kind", nullptr},
                              {"name", nullptr},
                              {"utilisation", nullptr},
                              {"text", bottleneck.text},
                              {"saturated", nlohmann::ordered_json::array()}};
  for (const ResourceUse* use : bottleneck.saturated) json["saturated"].push_back(title_of(*use));
  if (bottleneck.resource != nullptr) {
    json["kind"] = name_of(bottleneck.resource->kind);
    json["name"] = bottleneck.resource->name;
    json["utilisation"] = bottleneck.resource->utilisation;
  }
  return json;
}

nlohmann::ordered_json utilisation_json(const Outcome& outcome) {
  if (!outcome.utilisation) return nullptr;
  constexpr std::size_t most_of_a_kind = 16;
  auto busiest = nlohmann::ordered_json::array();
  std::map<Resource, std::size_t> seen;
  for (const ResourceUse& use : outcome.utilisation->resources) {
    if (++seen[use.kind] > most_of_a_kind) continue;
    busiest.push_back({{"kind", name_of(use.kind)},
                       {"name", use.name},
                       {"utilisation", use.utilisation},
                       {"jobs", use.jobs},
                       {"mean_wait_ms", use.mean_wait_ms},
                       {"max_wait_ms", use.max_wait_ms},
                       {"mean_queue", use.mean_queue}});
  }
  return {{"from_ns", outcome.utilisation->window.from.ns()},
          {"to_ns", outcome.utilisation->window.to.ns()},
          {"resources", outcome.utilisation->resources.size()},
          {"busiest", busiest}};
}

std::string utilisation_csv(const Outcome& outcome) {
  if (!outcome.utilisation || outcome.utilisation->resources.empty()) return "";
  std::string csv = "kind,name,utilisation,jobs,mean_wait_ms,max_wait_ms,mean_queue\n";
  for (const ResourceUse& use : outcome.utilisation->resources) {
    csv += fmt::format("{},{},{:.6f},{},{:.6f},{:.6f},{:.6f}\n", name_of(use.kind),
                       text::csv_cell(use.name), use.utilisation, use.jobs, use.mean_wait_ms,
                       use.max_wait_ms, use.mean_queue);
  }
  return csv;
}

std::string bottleneck_line(const Scenario& scenario, const Outcome& outcome) {
  if (!outcome.utilisation) return "";
  const Bottleneck bottleneck = find_bottleneck(*outcome.utilisation);
  const Workload& load = scenario.workload;
  const bool measures_throughput = load.clients > 0 && (scenario.faults.empty() || load.window);
  if (!measures_throughput && bottleneck.state != Bottleneck::State::saturated) return "";
  return "bottleneck: " + bottleneck.text + "\n";
}

}  // namespace lockstep::sim
