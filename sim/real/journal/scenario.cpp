// Decides whether journals belong together, and finds their scenario.
#include <fmt/core.h>

#include <algorithm>
#include <set>

#include "sim/real/journal/replay.hpp"
#include "sim/real/keys.hpp"
#include "sim/scenario/parse.hpp"

namespace lockstep::sim {
namespace {

std::string setup_member(const NodeJournal& journal, const char* key) {
  const Json setup = Json::parse(journal.header().setup, nullptr, false);
  if (!setup.contains(key) || !setup[key].is_string())
    refuse_journal(journal.directory,
                   "the journal names no scenario; replay it with the program that recorded it");
  return setup[key].get<std::string>();
}

void require_together(const std::vector<NodeJournal>& journals) {
  const NodeJournal& first = journals.front();
  std::set<NodeId> nodes;
  for (const NodeJournal& other : journals) {
    const auto require = [&](bool same, const char* what) {
      if (same) return;
      refuse_journal(other.directory,
                     fmt::format("this journal is from another {} than {}; replay them separately",
                                 what, first.directory.string()));
    };
    require(other.header().protocol == first.header().protocol, "protocol");
    require(other.header().cluster == first.header().cluster, "cluster or run");
    if (first.header().protocol != journal::store_protocol)
      require(setup_member(other, "scenario") == setup_member(first, "scenario"), "scenario");
    if (!nodes.insert(other.header().node).second)
      refuse_journal(other.directory,
                     fmt::format("this is a second journal of node {}; name each node once",
                                 other.header().node.value()));
  }
}

Scenario store_scenario(const std::vector<NodeJournal>& journals) {
  constexpr std::uint32_t highest_id = 65535;
  Scenario scenario = parse_scenario(
      "journal.json",
      R"({"format": 1, "title": "t", "protocol": "raft", "nodes": 1, "duration": "1 s"})");
  scenario.title = "Journal of cluster " + journals.front().header().cluster;
  scenario.workload.clients = 0;
  for (const NodeJournal& one : journals)
    scenario.nodes = std::clamp(one.header().node.value(), scenario.nodes, highest_id);
  return scenario;
}

Scenario recorded_scenario(const NodeJournal& journal, const std::optional<std::string>& file) {
  const std::string name = setup_member(journal, "file"), text = setup_member(journal, "scenario");
  try {
    return parse_scenario(file.value_or(name), text);
  } catch (const ScenarioError& error) {
    refuse_journal(journal.directory,
                   fmt::format("cannot load the scenario of this journal of {} ({}); use the "
                               "program that recorded it, and add --scenario FILE if the "
                               "scenario has moved",
                               journal.header().protocol, error.what()));
  }
}

std::shared_ptr<const SigningKeys> recorded_keys(const std::vector<NodeJournal>& journals) {
  std::vector<std::string> setups;
  for (const NodeJournal& one : journals) setups.push_back(one.header().setup);
  try {
    return real::keys_in(setups);
  } catch (const std::invalid_argument& error) {
    refuse_journal(journals.front().directory,
                   fmt::format("{}; replay the journals separately", error.what()));
  }
}

}  // namespace

Scenario scenario_of_journals(const std::vector<NodeJournal>& journals,
                              const std::optional<std::string>& file) {
  require_together(journals);
  Scenario scenario = journals.front().header().protocol == journal::store_protocol
                          ? store_scenario(journals)
                          : recorded_scenario(journals.front(), file);
  for (const NodeJournal& one : journals) {
    if (one.header().node.value() > scenario.nodes)
      refuse_journal(one.directory, fmt::format("the cluster has no node {}; omit this journal",
                                                one.header().node.value()));
  }
  scenario.keys = recorded_keys(journals);
  return scenario;
}

}  // namespace lockstep::sim
