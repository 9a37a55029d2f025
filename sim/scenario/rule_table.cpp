#include "sim/scenario/rule_table.hpp"

#include <algorithm>
#include <string>

#include "core/base/check.hpp"
#include "sim/scenario/formats.hpp"
#include "sim/scenario/hosted_rules.hpp"
#include "sim/scenario/program_files.hpp"
#include "sim/scenario/protocol_description.hpp"
#include "sim/scenario/rule_sameness.hpp"

namespace lockstep::sim {
namespace {

RuleRows make_general_rules() {
  using enum RuleKind;
  using enum RuleTiming;
  using enum Sameness;
  const RulePremise any_run{"run"}, decision{"decision of an honest node"};
  return {
      {{"linearizability",
        safety,
        "Each operation on a single key appears to take effect at one instant between its request "
        "and its response.",
        {"successful read of a write that it had to see"},
        history},
       by_rule},
      {{"recovery",
        liveness,
        "After the last fault, the protocol serves again within expect.recovers_within.",
        {"run that reaches this deadline or recovers"},
        recovery},
       by_rule},
      {{"steady leader",
        liveness,
        "Once the cluster has recovered from the last fault, no other leader is elected.",
        {"fault-free period with expect.steady"},
        steady_leader}},
      {{"follower left behind",
        liveness,
        "Every follower that the leader reaches catches up with what was committed when the faults "
        "ended.",
        {"fault-free period with expect.steady"},
        stragglers}},
      {{"agreement", safety, "No two honest nodes decide different values for the same slot.",
        decision, decisions},
       by_rule},
      {{"integrity", safety, "An honest node never changes its decision for a slot.", decision,
        decisions},
       by_rule},
      {{"validity", safety, "An honest node decides only a value that was proposed.", decision,
        decisions},
       by_rule},
      {{"progress",
        liveness,
        "After the last fault, the honest nodes make progress within calm.progress_within.",
        {"run that reaches this deadline or makes progress"},
        progress},
       by_rule},
      {{"internal check", safety,
        "No assertion fails in the protocol's code or in Lockstep, and every message is accounted "
        "for.",
        any_run, guard},
       by_cause},
      {{"machine failure", safety,
        "No step of a node throws an exception, crashes or fails to return.", any_run, guard},
       by_cause},
      {{"message storm", safety,
        "The nodes do not exchange messages without end, or multiply them without bound.", any_run,
        guard}},
      {{"malformed reply", safety,
        "Each reply of a service has the form that its operation requires.", any_run, guard}},
      {{"shared state",
        safety,
        "A node's steps depend only on its own state and events, and not on memory that it shares "
        "with another node.",
        {"run whose steps can be repeated"},
        automatic},
       by_rule},
      {{"repeatability",
        safety,
        "Two runs of the servers with the same seed are equal.",
        {"seed that ran twice"},
        automatic}},
      {{"later rounds",
        liveness,
        "The final reads succeed between the rounds of faults, so that the next round can start.",
        {"run with several rounds"},
        automatic}}};
}

const RuleSpec* find_row(const RuleTable& table, std::string_view name) {
  const auto found = std::ranges::find(table, name, &RuleSpec::name);
  return found == table.end() ? nullptr : &*found;
}

const RuleRow* find_row(const RuleRows& rows, std::string_view name) {
  const auto found =
      std::ranges::find(rows, name, [](const RuleRow& row) { return row.spec.name; });
  return found == rows.end() ? nullptr : &*found;
}

const RuleSpec* spec_in(const RuleRow* row) { return row == nullptr ? nullptr : &row->spec; }

const RuleRow* find_general_row(std::string_view name) {
  static const RuleRows rows = make_general_rules();
  return find_row(rows, name);
}

bool needs_byzantine_protocol(const RuleSpec& rule) {
  return rule.timing == RuleTiming::decisions || rule.timing == RuleTiming::progress;
}

const RuleSpec* find_hosted_rule(const ProtocolFormat& format, std::string_view name) {
  if (format.name == "maelstrom") return find_row(maelstrom_rule_table(), name);
  if (runs_programs(format)) {
    if (const RuleRow* const own = find_row(server_rule_table(), name)) return &own->spec;
  } else if (format.definition != nullptr) {
    const hosted::Description& description = format.definition->description();
    if (std::ranges::count(description.invariants, name) > 0 ||
        std::ranges::count(description.liveness, name) > 0)
      return nullptr;
  }
  return spec_in(find_row(service_rule_table(), name));
}

}  // namespace

void add_rules(ProtocolFormat& format, const RuleTable& rows) {
  const auto add_name = [](std::vector<std::string>& names, std::string_view name) {
    if (std::ranges::count(names, name) == 0) names.emplace_back(name);
  };
  for (const RuleSpec& row : rows) {
    if (find_row(format.rule_table, row.name) != nullptr) continue;
    format.rule_table.push_back(row);
    add_name(format.rules, row.name);
    if (row.timing == RuleTiming::quiet) add_name(format.liveness_rules, row.name);
  }
}

const RuleSpec* find_general_rule(std::string_view name) { return spec_in(find_general_row(name)); }

const RuleSpec& general_rule(std::string_view name) {
  const RuleSpec* const rule = find_general_rule(name);
  check(rule != nullptr, "a table of rules refers only to general rules that exist");
  return *rule;
}

bool has_timing(std::string_view name, RuleTiming timing) {
  const RuleSpec* const rule = find_general_rule(name);
  return rule != nullptr && rule->timing == timing;
}

const RuleSpec* find_rule(const ProtocolFormat& format, std::string_view name) {
  if (const RuleSpec* const own = find_row(format.rule_table, name)) return own;
  if (const RuleSpec* const hosted = find_hosted_rule(format, name)) return hosted;
  const RuleSpec* const rule = find_general_rule(name);
  if (rule == nullptr) return nullptr;
  // A user's invariant may have the name of a general rule that does not apply to the protocol.
  if (needs_byzantine_protocol(*rule)) return format.byzantine ? rule : nullptr;
  switch (rule->timing) {
    case RuleTiming::history: return format.has_clients ? rule : nullptr;
    case RuleTiming::steady_leader:
    case RuleTiming::stragglers: return format.definition ? nullptr : rule;
    default: return rule;
  }
}

Sameness sameness_in_tables(const ProtocolFormat* format, std::string_view rule) {
  if (format != nullptr && runs_programs(*format)) {
    // Any other rule is that of a client, and quotes operations.
    const RuleRow* const own = find_row(server_rule_table(), rule);
    return own != nullptr ? own->sameness : Sameness::by_rule;
  }
  const RuleRow* row = find_general_row(rule);
  if (row == nullptr) row = find_row(service_rule_table(), rule);
  const bool is_byzantine = format != nullptr && format->byzantine;
  if (row == nullptr || (needs_byzantine_protocol(row->spec) && !is_byzantine))
    return Sameness::by_pattern;
  return row->sameness;
}

}  // namespace lockstep::sim
