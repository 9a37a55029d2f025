#include "sim/search/fuzz/coverage.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <set>

#include "sim/scenario/fault_traits.hpp"
#include "sim/world/random_faults/kinds.hpp"
#include "sim/world/registry.hpp"

namespace lockstep::sim {
namespace {

constexpr std::string_view phases[] = {"no leader", "writing", "idle"};

const ProtocolFormat& format_of(std::string_view protocol) {
  return protocol_named(protocol).format;
}
// Unmodified programs have none; their scenario says which faults they get.
const Attacks& attacks_on(std::string_view protocol) {
  static const Attacks none;
  const Protocol& known = protocol_named(protocol);
  return known.attacks ? *known.attacks : none;
}

// A repair hits no node that has a role.
bool has_victim(const FaultKind& kind) { return !fault_traits(kind.name).is_remedy(); }

bool cannot_be_reached(std::string_view protocol, const std::string& witness) {
  const auto& list = attacks_on(protocol).unreachable;
  return std::any_of(list.begin(), list.end(),
                     [&](const Unreachable& known) { return known.witness == witness; });
}

}  // namespace

void Coverage::add(const std::vector<Struck>& struck, const std::vector<std::string>& witnesses) {
  ++runs_;
  for (const Struck& s : struck) met_[{s.kind, s.role, s.phase}] += s.times;
  for (const std::string& witness : witnesses) ++witnesses_[witness];
}

Json Coverage::counts() const {
  Json faults = Json::array(), witnesses = Json::object();
  for (const auto& [met, times] : met_)
    faults.push_back(Json::array({std::get<0>(met), std::get<1>(met), std::get<2>(met), times}));
  for (const auto& [witness, runs] : witnesses_) witnesses[witness] = runs;
  return {{"runs", runs_}, {"faults", faults}, {"witnesses", witnesses}};
}

void Coverage::add_counts(const Json& counts) {
  runs_ += counts.at("runs").get<std::uint64_t>();
  for (const Json& met : counts.at("faults")) {
    met_[{met[0].get<std::string>(), met[1].get<std::string>(), met[2].get<std::string>()}] +=
        met[3].get<std::uint64_t>();
  }
  for (const auto& [witness, runs] : counts.at("witnesses").items())
    witnesses_[witness] += runs.get<std::uint64_t>();
}

// Of an empty role or phase: all of them.
std::uint64_t Coverage::count(std::string_view kind, std::string_view role,
                              std::string_view phase) const {
  std::uint64_t times = 0;
  for (const auto& [met, count] : met_) {
    const auto& [its_kind, its_role, its_phase] = met;
    if (its_kind == kind && (role.empty() || its_role == role) &&
        (phase.empty() || its_phase == phase))
      times += count;
  }
  return times;
}

// What the protocol has names for, and what was met besides.
std::vector<std::string> Coverage::roles() const {
  std::vector<std::string> roles = format_of(protocol_).roles;
  for (const auto& [met, count] : met_) {
    const std::string& role = std::get<1>(met);
    if (!role.empty() && std::find(roles.begin(), roles.end(), role) == roles.end())
      roles.push_back(role);
  }
  return roles;
}

std::vector<std::string> Coverage::never_reached() const {
  std::vector<std::string> never;
  if (!protocol_named(protocol_).attacks) return never;
  for (const FaultKind& kind : attacks_on(protocol_).survives) {
    if (count(kind.name, "", "") == 0) {
      never.push_back(kind.name);
      continue;
    }
    if (!has_victim(kind)) continue;
    for (const std::string& role : format_of(protocol_).roles) {
      if (count(kind.name, role, "") == 0)
        never.push_back(fmt::format("{} of a {}", kind.name, role));
    }
    if (count(kind.name, "", "no leader") == 0)
      never.push_back(fmt::format("{} while there is no leader", kind.name));
  }
  for (const std::string& witness : format_of(protocol_).witnesses) {
    if (!witnesses_.contains(witness) && !cannot_be_reached(protocol_, witness))
      never.push_back("witness " + witness);
  }
  return never;
}

std::string Coverage::table() const {
  const bool has_attacks = protocol_named(protocol_).attacks.has_value();
  std::vector<std::string> kinds;
  for (const FaultKind& kind : attacks_on(protocol_).survives) kinds.emplace_back(kind.name);
  for (const auto& [met, times] : met_) {
    const std::string& kind = std::get<0>(met);
    if (has_attacks || fault_traits(kind).is_remedy()) continue;
    if (kinds.empty() || kinds.back() != kind) kinds.push_back(kind);
  }
  const auto columns = roles();
  std::string text = fmt::format("{:<15}", "fault injected");
  for (const std::string& role : columns) text += fmt::format(" {:>14}", role);
  // The phases are unknown for unmodified programs.
  if (has_attacks) text += fmt::format("  | {:>10}", fmt::join(phases, " "));
  text += "\n";
  for (const std::string& kind : kinds) {
    text += fmt::format("{:<15}", kind);
    for (const std::string& role : columns) text += fmt::format(" {:>14}", count(kind, role, ""));
    std::vector<std::uint64_t> by_phase;
    for (const auto phase : phases) by_phase.push_back(count(kind, "", phase));
    if (has_attacks) text += fmt::format("  | {:>10}", fmt::join(by_phase, " "));
    text += "\n";
  }
  if (!has_attacks) return text;
  text += "\ncoverage conditions, in percent of the runs:";
  std::size_t column = 100;
  for (const std::string& witness : format_of(protocol_).witnesses) {
    const auto seen = witnesses_.find(witness);
    const double share =
        seen == witnesses_.end() || runs_ == 0
            ? 0.0
            : 100.0 * static_cast<double>(seen->second) / static_cast<double>(runs_);
    const std::string cell = fmt::format("{} {:.1f}", witness, share);
    text += column + cell.size() > 98 ? "\n  " + cell : ", " + cell;
    column = (column + cell.size() > 98 ? 0 : column) + cell.size() + 2;
  }
  text += "\nnever reached:";
  const auto never = never_reached();
  if (never.empty()) text += " none";
  for (const std::string& what : never) text += "\n  " + what;
  text += "\nnever generated:";
  for (const auto& [witness, why] : attacks_on(protocol_).unreachable) {
    if (!witnesses_.contains(std::string(witness))) text += fmt::format("\n  {}: {}", witness, why);
  }
  return text + "\n";
}

Json Coverage::json() const {
  Json struck = Json::array();
  for (const auto& [met, times] : met_) {
    const auto& [kind, role, phase] = met;
    struck.push_back({{"kind", kind}, {"role", role}, {"phase", phase}, {"times", times}});
  }
  Json witnesses = Json::object();
  for (const auto& [witness, runs] : witnesses_) witnesses[witness] = runs;
  return {{"struck", struck}, {"witnesses", witnesses}, {"never_reached", never_reached()}};
}

}  // namespace lockstep::sim
