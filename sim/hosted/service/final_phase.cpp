#include "sim/hosted/service/final_phase.hpp"

#include <algorithm>
#include <set>
#include <string>

#include "sim/hosted/service/operations.hpp"
#include "sim/scenario/document.hpp"
#include "sim/scenario/formats.hpp"
#include "sim/scenario/ignored_rules.hpp"
#include "sim/scenario/promised_models.hpp"
#include "sim/world/ending.hpp"
#include "sim/world/random_faults/attacks.hpp"

namespace lockstep::hosted {
namespace {

// The keys that the scenario can write.
std::set<std::string> final_keys(const Service& service, const sim::Scenario& scenario) {
  if (service.kind == Service::Kind::custom) return {""};
  const sim::Workload& load = scenario.workload;
  std::set<std::string> keys;
  if (load.clients > 0 && load.operations != 0U) {
    // With a conflict rate, each open operation of a client has a key of its own.
    const bool has_more = load.conflict_rate && (load.rate || load.pipeline > 1);
    const std::uint32_t count = load.keys * (has_more ? 16 : 1);
    if (count > 10'000) {
      throw sim::ScenarioError(scenario.file, {}, "workload.keys",
                               "each node is asked for each key in the end; use at most 10000");
    }
    for (std::uint32_t key = 1; key <= count; ++key) keys.insert("k" + std::to_string(key));
  }
  for (const sim::Operation& operation : load.script) keys.insert(operation.key);
  for (const sim::Fault& fault : scenario.faults) {
    const auto* tell = std::get_if<sim::Tell>(&fault.action);
    if (tell != nullptr && service.find(request_of(tell->verb).type) != nullptr)
      keys.insert(history_entry(service, request_of(tell->verb)).key);
  }
  return keys;
}

void add_final_reads(const Service& service, const std::set<std::string>& keys, Instant calm,
                     sim::Scenario& scenario) {
  const Instant at = scenario.final_reads.value();
  std::vector<sim::Target> nodes;
  for (const NodeId node : sim::serving_nodes(scenario))
    nodes.push_back({sim::Target::Kind::node, node});
  for (const std::string& key : keys) {
    sim::HistoryOperation read;
    read.verb = service.reads.at(0);
    read.key = key;
    if (service.kind == Service::Kind::custom) read.value = "{}";
    if (service.open_clients) {  // only such a client knows how to read
      for (std::uint32_t client = 1; client <= scenario.workload.clients; ++client)
        scenario.workload.script.push_back({at, client, read.verb, key, read.value, {}});
      continue;
    }
    sim::Fault fault;
    fault.action = sim::Tell{nodes, read.verb + " " + request_for(service, read).body};
    fault.from = fault.until = at;
    scenario.faults.push_back(fault);
    if (!scenario.workload.poll) continue;
    fault.when = sim::Fault::When::every;
    fault.from = calm;
    fault.until = at - Duration(1);
    fault.period = *scenario.workload.poll;
    scenario.faults.push_back(fault);
  }
}

}  // namespace

std::optional<sim::Scenario> with_final_phase(const sim::Scenario& scenario) {
  const auto models = sim::promised_models(scenario);
  if (models.empty() || scenario.final_phase) return std::nullopt;
  const ConsistencyModel* const model = models.back();
  if (!scenario.workload.poll && (!model->is_convergence() || is_ignored(scenario, model->rule)))
    return std::nullopt;
  const Description& description = scenario.format->definition->description();
  const Service& service = description.service.value();
  sim::Scenario longer = scenario;
  const sim::Workload& load = longer.workload;
  longer.until = {};
  const Instant calm = sim::begin_final_phase(longer);
  // An update may pass through every node, and each hop may need a round trip.
  const Duration hops = sim::longest_message(scenario, true) * 2 * scenario.nodes;
  const Duration wait = scenario.expect.converges_within.value_or(
      description.fuzzing.recovers_within.value_or(description.fuzzing.timescale * 10) + hops +
      sim::aftermath_of_faults(longer));
  longer.final_reads = calm + (load.clients > 0 ? load.timeout : Duration(0)) + wait;
  const std::set<std::string> keys = final_keys(service, scenario);
  add_final_reads(service, keys, calm, longer);
  // A client reads one key after the other.
  const Duration replies =
      (service.open_clients ? load.timeout * std::ssize(keys) : load.attempt_timeout) + hops;
  longer.duration = longer.final_reads->since_start() + replies +
                    scenario.expect.recovers_within.value_or(Duration(0));
  return longer;
}

}  // namespace lockstep::hosted
