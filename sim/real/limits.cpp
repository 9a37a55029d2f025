#include "sim/real/limits.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <string_view>

#include "core/base/check.hpp"
#include "sim/real/features.hpp"
#include "sim/scenario/document.hpp"
#include "sim/scenario/fault_spec.hpp"
#include "sim/scenario/key_catalog.hpp"
#include "sim/scenario/parse_parts.hpp"

namespace lockstep::real {
namespace {

struct UsedFeature {
  std::string path;  // "faults[2].crash"
  std::string name;  // "crash"
  Support support;
};

std::vector<UsedFeature> used_features(const sim::Scenario& scenario, std::size_t hosts,
                                       Backend backend) {
  std::vector<UsedFeature> used;
  const auto add = [&](const Feature& row, const sim::Fault* fault, std::string_view path,
                       std::string_view name) {
    if (row.applies != nullptr && !row.applies({scenario, hosts, fault})) return;
    used.push_back({std::string(path), std::string(name),
                    backend == Backend::generic ? row.generic : row.lockstepd});
  };
  for (const Feature& row : features()) {
    if (!row.setting.empty()) add(row, nullptr, row.setting, row.setting);
  }
  for (std::size_t i = 0; i < scenario.faults.size(); ++i) {
    const sim::Fault& fault = scenario.faults[i];
    const std::string path = fmt::format("faults[{}]", i), key = sim::key_of(fault.action);
    const std::string_view kind = sim::spec_of(fault.action).key;
    bool listed = false;
    for (const Feature& row : features()) {
      if (row.setting.empty() && row.faults.empty()) add(row, &fault, path, "faults");
      if (std::count(row.faults.begin(), row.faults.end(), kind) == 0) continue;
      add(row, &fault, path + "." + key, key);
      listed = listed || row.applies == nullptr;
    }
    check(listed, "every kind of fault has a row in sim/real/features.cpp");
  }
  return used;
}

std::string generic_node_hint(const sim::Scenario& scenario, const std::string& path) {
  std::string caveat;
  for (const UsedFeature& used : used_features(scenario, 1, Backend::generic)) {
    if (used.path != path) continue;
    if (used.support.level == Support::Level::refused) return {};
    if (used.support.level == Support::Level::differs) caveat = used.support.text;
  }
  return ", or use --node generic: unlike lockstepd, generic nodes " +
         (caveat.empty() ? "support this" : "accept this, but " + caveat);
}

}  // namespace

void refuse_key(const sim::Scenario& scenario, const std::string& path, const std::string& reason,
                Backend backend) {
  const std::string hint = backend == Backend::lockstepd ? generic_node_hint(scenario, path) : "";
  throw sim::ScenarioError(scenario.file, {}, path,
                           "real processes cannot do this: " + reason + hint);
}

void require_possible(const sim::Scenario& scenario, std::size_t hosts, Backend backend) {
  for (const auto& [path, name, support] : used_features(scenario, hosts, backend)) {
    if (support.level == Support::Level::refused)
      refuse_key(scenario, path, fmt::format("{}; {}", support.text, support.remedy), backend);
  }
}

void add_differences(const sim::Scenario& scenario, Backend backend,
                     std::vector<std::string>& differences) {
  for (const auto& [path, name, support] : used_features(scenario, 1, backend)) {
    if (support.level != Support::Level::differs) continue;
    const std::string line = fmt::format("{}: {}", name, support.text);
    if (std::count(differences.begin(), differences.end(), line) == 0) differences.push_back(line);
  }
  for (const sim::DeclaredKey& key : sim::keys_ignored_by_nodes(sim::parser_tables(), scenario)) {
    if (backend == Backend::lockstepd)
      differences.push_back(key.path + ": ignored; lockstepd does not get this setting");
    else if (key.generic_nodes_ignore)
      differences.push_back(key.path + ": ignored; only the simulator uses this setting");
  }
}

sim::Scenario adapt(sim::Scenario scenario, std::vector<std::string>& differences) {
  add_differences(scenario, Backend::generic, differences);
  scenario.ties = sim::Ties::planned;
  for (const char* condition : {"message_late", "torn_tail"}) {
    if (std::erase(scenario.expect.sometimes, condition) > 0)
      differences.push_back(fmt::format("expect.sometimes: {} is not checked", condition));
  }
  return scenario;
}

}  // namespace lockstep::real
