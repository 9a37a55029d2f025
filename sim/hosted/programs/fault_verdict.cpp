#include "sim/hosted/programs/fault_verdict.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>
#include <set>
#include <string>

#include "core/text/to_text.hpp"
#include "sim/scenario/document.hpp"
#include "sim/scenario/ignored_rules.hpp"
#include "sim/scenario/rule_table.hpp"

namespace lockstep::sim::programs {
namespace {

// No loss of data explains a violation of this rule.
constexpr const char* wrong_data_rule = "unwritten value";

std::vector<std::string> nodes_with(const std::deque<Server>& servers, bool DiskDamage::*damage) {
  std::vector<std::string> names;
  for (std::uint32_t number = 1; number <= servers.size(); ++number) {
    if (servers[number - 1].damage().*damage) names.push_back(display_name(NodeId(number)));
  }
  return names;
}

}  // namespace

std::optional<Instant> start_of_data_loss(const std::deque<Server>& servers) {
  std::vector<Instant> times;
  for (const Server& server : servers) {
    if (server.damage().has_lost_data) times.push_back(server.damage().lost_at);
  }
  if (2 * times.size() < servers.size()) return std::nullopt;
  std::sort(times.begin(), times.end());
  return times[(servers.size() - 1) / 2];
}

void excuse_damage(const std::deque<Server>& servers, const Scenario& scenario,
                   const std::vector<Violation>& before_loss, std::vector<Violation>& violations,
                   Outcome& outcome) {
  const auto emptied = nodes_with(servers, &DiskDamage::has_lost_data);
  const auto corrupt = nodes_with(servers, &DiskDamage::is_corrupt);
  const bool may_lose_data = start_of_data_loss(servers).has_value();
  const auto is_excused = [&](const Violation& violation) {
    if (may_lose_data) return violation.rule != wrong_data_rule;
    return has_timing(violation.rule, RuleTiming::recovery) && !corrupt.empty();
  };
  // A scenario that asks for one of these violations gets them all.
  const auto is_expected = [&](const Violation& one) {
    return one.rule == scenario.expect.violates ||
           std::ranges::count(scenario.expect.may_violate, one.rule) > 0;
  };
  if (std::ranges::any_of(violations, is_expected)) return;
  const std::string cause =
      may_lose_data ? fmt::format("faults have destroyed data on {}", fmt::join(emptied, " "))
                    : fmt::format("a server may refuse to serve the damaged files of {}",
                                  fmt::join(corrupt, " "));
  std::set<std::string> unexcused;
  for (const Violation& early : before_loss) {
    const auto is_of_rule = [&](const Violation& one) { return one.rule == early.rule; };
    if (unexcused.insert(early.rule).second) std::erase_if(violations, is_of_rule);
    violations.push_back(early);
  }
  std::erase_if(violations, [&](const Violation& violation) {
    if (!is_excused(violation) || is_ignored(scenario, violation.rule) ||
        unexcused.contains(violation.rule))
      return false;
    outcome.verdict = RunVerdict::undecided;
    outcome.reasons.push_back(
        fmt::format("{}, which may explain this: {}: {}", cause, violation.rule, violation.text));
    outcome.checks.skipped(
        violation.rule, cause,
        may_lose_data ? "damage fewer than half of the nodes" : "read the logs of those nodes");
    return true;
  });
}

void report_server_faults(const std::deque<Server>& servers, Outcome& outcome) {
  std::map<std::string, bool> tasks;
  for (const Server& server : servers) {
    const FaultRecord& record = server.fault_record();
    for (const auto& [key, entry] : record.remarks.entries())
      outcome.remarks.add({key.first, entry.severity}, entry.text, key.second);
    for (const auto& [task, has_worked] : record.tasks) tasks[task] = tasks[task] || has_worked;
    if (record.has_refused_wipe) {
      outcome.checks.skipped("start with an empty disk", "a server exited twice after a wipe",
                             "let its command or 'prepare' join the cluster anew");
    }
  }
  for (const auto& [task, has_worked] : tasks) {
    const std::string check = "task " + task;
    if (has_worked) {
      outcome.checks.judged(check);
    } else {
      outcome.checks.skipped(check, "its command never succeeded", "read the node's log");
    }
  }
}

}  // namespace lockstep::sim::programs
