#include "sim/search/fuzz/shrink_limits.hpp"

#include <algorithm>
#include <set>
#include <string>

#include "sim/hosted/definition.hpp"
#include "sim/scenario/generated.hpp"
#include "sim/search/fuzz/fault_model.hpp"
#include "sim/world/registry.hpp"

namespace lockstep::sim {
namespace {

using Excesses = std::set<std::string>;

void add_undeclared_values(const Json& values, const std::vector<hosted::Field>& fields,
                           Excesses& excesses) {
  for (const hosted::Field& field : fields) {
    if (field.examples.empty() || !values.contains(field.name)) continue;
    const Json& value = values[field.name];
    if (std::none_of(field.examples.begin(), field.examples.end(),
                     [&](const std::string& example) { return Json::parse(example) == value; }))
      excesses.insert(field.name + "=" + value.dump());
  }
}

Excesses beyond_model(const Json& scenario, const FaultModel& model) {
  const Protocol& protocol = model.protocol();
  const DraftFaults faults = faults_in(scenario);
  Excesses excesses = model.excesses(scenario, faults);
  if (protocol.format.definition == nullptr) return excesses;
  const hosted::Description& description = protocol.format.definition->description();
  if (const std::uint32_t nodes = scenario.value("nodes", 3U);
      nodes < description.fuzzing.min_nodes && description.kinds.empty())
    excesses.insert(std::to_string(nodes) + " nodes");
  for (const hosted::MachineKind& kind : description.kinds) {
    const auto count = scenario.value("kinds", Json::object()).value(kind.name, kind.nodes);
    if (count < kind.fewest()) excesses.insert(std::to_string(count) + " of kind " + kind.name);
  }
  add_undeclared_values(scenario.value("config", Json()), description.settings, excesses);
  for (const DraftFault& fault : faults) {
    for (const hosted::PayloadType& request : description.requests) {
      if (fault.name() == request.name)
        add_undeclared_values(fault.parameters(), request.fields, excesses);
    }
  }
  return excesses;
}

}  // namespace

Excesses beyond_declaration(const Json& scenario, const Protocol& protocol) {
  return beyond_model(scenario, FaultModel(protocol, scenario));
}

void keep_declared(Candidates& candidates, const Json& original) {
  for (const char* key : {"limits", "fuzz"}) {
    const Json kept = original.value(key, Json());
    std::erase_if(candidates, [&](const Json& one) { return one.value(key, Json()) != kept; });
  }
  if (candidates.empty()) return;
  const Protocol* protocol = nullptr;
  try {
    protocol = &protocol_named(read_generated("shrunk", original).protocol);
  } catch (const ScenarioError&) {
    return;  // simpler() is also asked about invalid scenarios, which name no protocol to respect
  }
  const FaultModel model(*protocol, original);
  const Excesses before = beyond_model(original, model);
  std::erase_if(candidates, [&](const Json& candidate) {
    const Excesses after = beyond_model(candidate, model);
    return !std::includes(before.begin(), before.end(), after.begin(), after.end());
  });
}

}  // namespace lockstep::sim
