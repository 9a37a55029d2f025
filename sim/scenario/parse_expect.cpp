#include <algorithm>

#include "sim/scenario/claims/parse.hpp"
#include "sim/scenario/fuzz_limits.hpp"
#include "sim/scenario/ignored_rules.hpp"
#include "sim/scenario/key.hpp"
#include "sim/scenario/parse_parts.hpp"
#include "sim/scenario/program_conditions.hpp"
#include "sim/scenario/program_files.hpp"
#include "sim/scenario/promised_models.hpp"
#include "sim/scenario/protocol_description.hpp"
#include "sim/scenario/rounds.hpp"
#include "sim/scenario/suggest.hpp"

namespace lockstep::sim {
namespace {

void read_ignored(const Value& list, const ProtocolFormat& format, Expect& expect) {
  for (const Value& item : list.items()) {
    const std::string rule = item.string();
    if (const std::string why = why_not_ignorable(format, rule); !why.empty()) item.fail(why);
    if (rule == expect.violates)
      item.fail("'violates' expects a violation of this rule; remove one of the two");
    if (rule == "linearizability") expect.linearizable = false;
  }
}

// Their models depend on the workload, so these protocols validate the names themselves.
bool is_unmodified_program(const ProtocolFormat& format) {
  return runs_programs(format) || format.name == "maelstrom";
}

// A name, several names with commas, or a list of names. Without `known`, all names are accepted.
std::string read_model_list(const Value& value, const std::vector<std::string>& known) {
  std::string list;
  for (const Value& item : value.json().is_array() ? value.items() : std::vector{value}) {
    std::vector<std::string> names = models_in(item.string());
    if (names.size() == 1 && !known.empty()) names = {known[item.choice(known)]};
    for (const std::string& name : names) {
      if (!known.empty() && std::ranges::count(known, name) == 0)
        item.fail(in_quotes(name) + " is not known; " + suggestion(name, known));
      list += (list.empty() ? "" : ",") + name;
    }
  }
  if (list.empty()) value.fail("no model is named; name one, or leave the key out");
  return list;
}

// Returns the rules that the scenario may name, which include those of the other models.
std::vector<std::string> read_consistency(Reader& reader, const ProtocolFormat& format,
                                          Expect& expect) {
  std::vector<std::string> rules = format.rules, names;
  const auto allow = [&](const std::string& rule) {
    if (std::ranges::count(rules, rule) == 0) rules.push_back(rule);
  };
  const hosted::Service* const service = hosted::service_of(format);
  const auto chosen = key::take(
      reader, "consistency", "name or list of names",
      "The history fits this [model or isolation level](reference/consistency.md#choose-a-model), "
      "instead of the declared or default one. Raft with clients is checked for linearizability by "
      "default. Built-in protocols accept only `\"linearizable\"`; see also "
      "[services](reference/services.md#consistency-models), "
      "[servers](reference/program_clients.md#consistency-models) and [Maelstrom "
      "programs](reference/maelstrom.md#scenarios).");
  const auto within =
      key::take(reader, "converges_within", key::positive_duration,
                "The time that a service has to [converge](reference/services.md#convergence).");
  const std::string no_service =
      "the protocol " + format.name + " declares no service; leave the key out";
  if (service != nullptr) {
    for (const hosted::ConsistencyModel& model : service->models) {
      names.push_back(model.name);
      allow(model.rule);
    }
  } else if (within) {
    within->fail_at_key(no_service);
  }
  if (within) expect.converges_within = within->positive_duration();
  if (chosen) expect.consistency = read_model_list(*chosen, names);
  if (runs_programs(format)) allow(isolation_rule);  // the default for transactions
  if (!chosen || service != nullptr) return rules;
  if (is_unmodified_program(format)) {
    for (const std::string& name : models_in(expect.consistency)) allow(rule_of_model(name));
  } else if (!format.has_clients || std::ranges::count(rules, "linearizability") == 0) {
    chosen->fail_at_key(no_service);
  } else if (expect.consistency != "linearizable") {
    chosen->fail("a run of " + format.name +
                 " checks only 'linearizable'; check its history for other models with "
                 "'lin --consistency-models'");
  }
  return rules;
}

bool declares_linearizability(const ProtocolFormat& format) {
  const hosted::Service* const service = hosted::service_of(format);
  return service != nullptr &&
         std::ranges::any_of(promised_models(*service), &hosted::ConsistencyModel::is_linearizable);
}

// Requires that the run checks the model whose violation it expects.
void require_checked_model(const Value& violates, const ProtocolFormat& format,
                           const Expect& expect) {
  const hosted::Service* const service = hosted::service_of(format);
  if (service == nullptr) return;
  const auto& models = service->models;
  const auto expected = std::ranges::find(models, expect.violates, &hosted::ConsistencyModel::rule);
  const auto checked = promised_models(*service, expect.consistency);
  if (expected == models.end() || service->has_transactions() ||
      std::ranges::count(checked, &*expected) > 0)
    return;
  // A protocol may have an invariant of its own with the name of a model that it does not declare.
  if (!expected->is_linearizable() &&
      std::ranges::count(promised_models(*service), &*expected) == 0 &&
      std::ranges::count(format.rules, expect.violates) > 0)
    return;
  violates.fail("the run checks the model " + in_quotes(checked.front()->name) +
                "; set 'consistency' to " + in_quotes(expected->name));
}

void read_expected_violation(Reader& reader, const Scenario& scenario, const ParseContext& context,
                             const std::vector<std::string>& rules, bool has_history,
                             Expect& expect) {
  if (const auto violates = key::take(reader, "violates", "rule",
                                      "This [invariant](reference/scenarios.md#invariants) is "
                                      "violated. Otherwise the run fails.")) {
    expect.violates = rules[violates->choice(rules)];
    require_checked_model(*violates, context.format, expect);
    if (expect.violates == "linearizability" && expect.linearizable == false)
      violates->fail(
          "a linearizability violation is expected, but 'linearizable' turns that check off; "
          "remove one of the two");
    // A Maelstrom workload brings its own clients.
    if (expect.violates == "linearizability" && !has_history && !runs_maelstrom(context.format))
      violates->fail("there are no clients, so there is no history to check; set workload.clients");
    // The final reads of whole programs check recovery without a bound.
    if (expect.violates == "recovery" && !expect.recovers_within && !runs_programs(context.format))
      violates->fail("recovery is checked only with 'recovers_within'; add it");
    const bool checks_progress = scenario.byzantine && scenario.byzantine->calm.progress_within;
    if (expect.violates == "progress" && context.format.byzantine && !checks_progress &&
        !expect.recovers_within)
      violates->fail("progress is checked only with 'calm.progress_within'; add it");
    const bool quiet =
        expect.violates == "steady leader" || expect.violates == "follower left behind";
    if (quiet && !expect.steady)
      violates->fail("this invariant is checked only with 'steady'; add it");
  }
}

// read_run_claims() reads these.
void declare_claims(const Reader& reader) {
  key::declare(reader, "figures", "object",
               "[Limits for metrics](reference/assertions.md) of the run.");
  key::declare(reader, "messages", "object",
               "[Limits for the number of messages](reference/assertions.md) of each type that the "
               "nodes send.");
  key::declare(reader, "states", "list",
               "[States](reference/assertions.md) that nodes must have at given times.");
  key::declare(reader, "never", "list",
               "[States and coverage conditions](reference/assertions.md) that must never occur.");
  key::declare(reader, "answers", "list",
               "[Responses](reference/assertions.md) that scripted operations must get.");
  key::declare(
      reader, "recovers_each_within", "positive duration",
      "The cluster [makes progress](reference/assertions.md) within this time after each fault.");
}

}  // namespace

Expect read_expect(Reader reader, const Scenario& scenario, const ParseContext& context) {
  Expect expect;
  const std::vector<std::string> rules = read_consistency(reader, context.format, expect);
  // The operations of a service may also be requests in `faults`.
  const bool has_history = context.clients > 0 || hosted::service_of(context.format) != nullptr;
  if (const auto linearizable =
          key::read(reader, "linearizable", key::boolean, expect.linearizable,
                    "An [older spelling](reference/glossary.md#other-spellings) that switches the "
                    "check of linearizability on or off.")) {
    if (!context.format.has_clients) {
      linearizable->fail_at_key("the protocol " + context.format.name +
                                " has no clients, so there is no history; leave the key out");
    }
    if (std::find(rules.begin(), rules.end(), "linearizability") == rules.end()) {
      linearizable->fail_at_key("the protocol " + context.format.name +
                                " has no registers to read; leave the key out");
    }
    if (*expect.linearizable && !has_history)
      linearizable->fail_at_key(
          "there are no clients, so there is no history to check; set workload.clients");
    if (*expect.linearizable && expect.consistency.empty() &&
        !declares_linearizability(context.format))
      expect.consistency = "linearizable";
  }
  key::read(
      reader, "recovers_within", key::positive_duration, expect.recovers_within,
      "The cluster [makes progress](explanation/faults.md#when-recovery-is-required) within this "
      "time after the last fault, and does not [stall](reference/verdicts.md#stalls) again.");
  if (const auto steady =
          key::read(reader, "steady", key::boolean, expect.steady,
                    "Leadership is stable after recovery. Requires `recovers_within`.")) {
    if (std::find(rules.begin(), rules.end(), "steady leader") == rules.end())
      steady->fail_at_key("the protocol " + context.format.name +
                          " has no such invariant; leave the key out");
    if (expect.steady && !expect.recovers_within)
      steady->fail("'steady' is checked only after the recovery deadline; add 'recovers_within'");
  }
  key::read(reader, "strict", key::boolean, expect.strict,
            "Every declared check [was judged](reference/verdicts.md#strict-mode). Otherwise the "
            "run is undecided.");
  if (const auto sometimes = key::take(
          reader, "sometimes", "list of conditions",
          "Each of these [coverage conditions](reference/scenarios.md#coverage-conditions) occurs "
          "during the run.")) {
    const std::vector<std::string>& known = context.format.witnesses;
    for (const Value& item : sometimes->items()) {
      const bool is_of_program =
          runs_programs(context.format) && item.string().starts_with(program_condition_prefix);
      expect.sometimes.push_back(is_of_program ? item.string() : known[item.choice(known)]);
    }
  }
  read_expected_violation(reader, scenario, context, rules, has_history, expect);
  if (const auto allowed = key::take(reader, "may_violate", "list of rules",
                                     "A run that violates one of these invariants passes, whatever "
                                     "is violated afterwards. A sweep counts such runs.")) {
    for (const Value& item : allowed->items())
      expect.may_violate.push_back(rules[item.choice(rules)]);
  }
  if (const auto ignored =
          key::take(reader, "ignore", "list of rules",
                    "These invariants are [switched off](reference/campaigns.md#ignored-rules). "
                    "`\"raft *\"` stands for all whose names begin with that word. All others are "
                    "checked until the run ends."))
    read_ignored(*ignored, context.format, expect);
  if (key::recording != nullptr) declare_claims(reader);
  expect.claims = read_run_claims(reader, scenario, context);
  (void)key::take(
      reader, "sweep", "list",
      "[Assertions about a whole sweep](reference/assertions.md).");  // read when the points are
                                                                      // known
  reader.finish();
  return expect;
}

}  // namespace lockstep::sim
