#include "sim/program/fuzz/never_seen.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <utility>
#include <vector>

#include "sim/program/fuzz/declared_conditions.hpp"
#include "sim/scenario/adversary.hpp"
#include "sim/scenario/protocol_description.hpp"
#include "sim/scenario/rounds.hpp"
#include "sim/scenario/server_faults.hpp"
#include "sim/world/byzantine/declaration.hpp"

namespace lockstep::sim {
namespace {

// Under heavy faults, as in walks, a correct store can fail a dozen operations of one kind.
constexpr std::uint64_t attempts_for_warning = 5, attempts_for_verdict = 50;
constexpr const char* no_success_remedy = "check that the nodes reply to them, or try more seeds";

std::string no_success(const std::string& verb, std::uint64_t attempts) {
  return fmt::format("none of {} '{}' operations succeeded", attempts, verb);
}

// The simulator's own conditions are left to the table of faults.
std::vector<std::string> own_conditions(const Protocol& protocol) {
  if (protocol.format.definition) return protocol.format.definition->description().coverage;
  std::vector<std::string> names = protocol.format.witnesses;
  for (const std::string& name : with_those_of_the_world({}, true)) std::erase(names, name);
  for (const FaultTraits& kind : server_fault_table()) std::erase(names, kind.sign);
  if (!protocol.attacks) return names;
  for (const Unreachable& known : protocol.attacks->unreachable) std::erase(names, known.witness);
  return names;
}

std::vector<std::string> rules_with_deadline(const ProtocolFormat& format) {
  std::vector<std::string> rules = format.liveness_rules;
  if (format.byzantine && format.byzantine->progress != byzantine::Progress::none) {
    rules.emplace_back("progress");
  } else if (!format.definition || format.has_clients) {
    rules.emplace_back("recovery");
  }
  std::erase_if(rules,
                [&](const auto& rule) { return std::ranges::count(format.rules, rule) == 0; });
  return rules;
}

bool had_faulty_node(const Scenario& scenario, const Outcome& outcome) {
  const auto corrupts = [](const Struck& one) {
    return one.kind == "traitor" || one.kind == "twins";
  };
  if (std::ranges::any_of(outcome.struck, corrupts)) return true;
  const auto& schedule = scenario.byzantine;
  // The code of an adaptive adversary chooses its traitors during the run.
  return schedule && (!schedule->faulty().empty() ||
                      (schedule->adversary && !schedule->adversary->code.empty()));
}

std::vector<std::string> payload_names(const std::vector<hosted::PayloadType>& types) {
  std::vector<std::string> names;
  for (const hosted::PayloadType& type : types) names.push_back(type.name);
  return names;
}

}  // namespace

NeverSeen::OfRun NeverSeen::of_run(const Scenario& scenario, const Outcome& outcome,
                                   const hosted::SeenEvents& events) {
  std::vector<std::string> deadlines;
  if (scenario.expect.recovers_within) {
    deadlines = scenario.format->liveness_rules;
    deadlines.emplace_back("recovery");
  }
  if (scenario.byzantine && scenario.byzantine->calm.progress_within)
    deadlines.emplace_back("progress");
  std::map<std::string, std::uint64_t> attempts;
  std::set<std::string> successes;
  // A service may ignore each failed comparison. Any unanswered compare-and-swap could be one.
  for (const HistoryOperation& operation : outcome.history) {
    if (!operation.is("cas") || !scenario.format->definition) continue;
    const char* const kind = "cas with a mismatch";
    const bool is_answered = operation.outcome == HistoryOperation::Outcome::ok;
    if (is_answered && !operation.swapped) successes.insert(kind);
    if (operation.outcome == HistoryOperation::Outcome::unknown && !operation.reason.empty())
      ++attempts[kind];
  }
  for (const auto* history : {&outcome.history, &outcome.node_history}) {
    for (const HistoryOperation& operation : *history) {
      if (operation.was_sent()) ++attempts[operation.verb];
      if (operation.outcome == HistoryOperation::Outcome::ok) successes.insert(operation.verb);
    }
  }
  OfRun run{{}, std::move(attempts)};
  run.names.reserve(32);
  const auto list = [&](std::string_view kind, const auto& names) {
    for (const auto& name : names) run.names.emplace_back(kind).append(" ").append(name);
  };
  list("successes", successes);
  list("messages", events.messages);
  list("timers", events.timers);
  list("requests", events.requests);
  list("coverage", outcome.witnesses);
  list("liveness", deadlines);
  if (scenario.nodes > 1) list(several_nodes, std::array{"yes"});
  if (had_faulty_node(scenario, outcome)) list(faulty_nodes, std::array{"yes"});
  return run;
}

void NeverSeen::add_run(const OfRun& run) {
  for (const std::string& name : run.names) seen_.insert(name);
  for (const auto& [verb, count] : run.attempts) attempts_[verb] += count;
}

Json NeverSeen::seen_in(const Scenario& scenario, const Outcome& outcome,
                        const hosted::SeenEvents& events) {
  NeverSeen one;
  one.add_run(of_run(scenario, outcome, events));
  return one.seen();
}

void NeverSeen::add(const Json& seen) {
  for (const auto& [kind, names] : seen.items()) {
    if (kind == "attempts") {
      for (const auto& [verb, count] : names.items()) attempts_[verb] += count.get<std::uint64_t>();
    } else {
      for (const Json& name : names) seen_.insert(kind + " " + name.get<std::string>());
    }
  }
}

Json NeverSeen::seen() const {
  Json lists = Json::object();
  if (!attempts_.empty()) lists["attempts"] = attempts_;
  for (const std::string& entry : seen_) {
    const std::size_t space = entry.find(' ');
    lists[entry.substr(0, space)].push_back(entry.substr(space + 1));
  }
  return lists;
}

bool NeverSeen::has_seen_any(const std::string& kind) const {
  const auto first = seen_.lower_bound(kind + " ");
  return first != seen_.end() && first->starts_with(kind + " ");
}

Json NeverSeen::json(const Protocol& protocol) const {
  Json lists = Json::object();
  const auto list = [&](const std::string& kind, std::vector<std::string> names) {
    std::erase_if(names, [&](const auto& name) { return seen_.contains(kind + " " + name); });
    lists[kind] = names;
  };
  if (const auto& definition = protocol.format.definition) {
    list("messages", payload_names(definition->description().messages));
    list("timers", definition->description().timers);
    list("requests", payload_names(definition->description().requests));
  }
  std::vector<std::string> conditions = own_conditions(protocol);
  for (std::string& name : declared_conditions(*this)) conditions.push_back(std::move(name));
  list("coverage", conditions);
  list("liveness", rules_with_deadline(protocol.format));
  return lists;
}

std::string NeverSeen::text(const Protocol& protocol) const {
  constexpr std::pair<const char*, const char*> labels[] = {
      {"messages", "messages never received"},
      {"timers", "timers never fired"},
      {"requests", "requests never made"},
      {"coverage", "coverage conditions never met"}};
  const Json lists = json(protocol);
  std::string lines;
  for (const auto& [kind, label] : labels) {
    const auto names = lists.value(kind, std::vector<std::string>());
    if (!names.empty()) lines += fmt::format("{}: {}\n", label, fmt::join(names, ", "));
  }
  return lines;
}

void NeverSeen::list_unanswered_operations(CheckList& checks) const {
  for (const auto& [verb, count] : attempts_) {
    if (count < attempts_for_warning || seen_.contains("successes " + verb)) continue;
    checks.skipped("the result of " + verb, no_success(verb, count), no_success_remedy);
  }
}

std::string NeverSeen::operation_gap() const {
  for (const auto& [verb, count] : attempts_) {
    if (count < attempts_for_verdict || seen_.contains("successes " + verb)) continue;
    return fmt::format("{}, so their results were not checked; {}", no_success(verb, count),
                       no_success_remedy);
  }
  return {};
}

void explain_undeclared_recovery(const ProtocolFormat& format, CheckList& checks) {
  const auto entry = checks.entries().find("recovery");
  if (!format.definition || !format.liveness_rules.empty() || entry == checks.entries().end() ||
      entry->second.judged > 0 || entry->second.waived)
    return;
  if (format.byzantine && format.byzantine->progress == byzantine::Progress::none &&
      !format.has_clients) {
    checks.waived("recovery", "the Byzantine declaration promises no progress");
  } else if (!format.definition->description().fuzzing.recovers_within) {
    checks.skipped("recovery", "the protocol promises no liveness",
                   "set recovers_within in its fuzzer settings, or pass --ignore recovery",
                   CheckList::Gap::no_liveness_promise);
  }
}

}  // namespace lockstep::sim
