#include "sim/hosted/author/definition.hpp"

#include <signal.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <unistd.h>

#include <algorithm>
#include <cmath>
#include <set>
#include <span>

#include "core/quorum/ideal_scheme.hpp"
#include "sim/base/process/child.hpp"
#include "sim/check/state_key.hpp"
#include "sim/hosted/administration/requests.hpp"
#include "sim/hosted/author/json.hpp"
#include "sim/hosted/checks/standard_checks.hpp"
#include "sim/hosted/declared_limits.hpp"
#include "sim/hosted/failure_text.hpp"
#include "sim/hosted/isolation/replay.hpp"
#include "sim/hosted/isolation/static_variables.hpp"
#include "sim/scenario/ignored_rules.hpp"
#include "sim/scenario/suggest.hpp"
#include "sim/world/byzantine/declaration.hpp"
#include "sim/world/byzantine/keys.hpp"
#include "sim/world/byzantine/payload_fields.hpp"
#include "sim/world/protocol.hpp"

namespace lockstep::author {
namespace {

constexpr sim::RemarkKind unreported_conflict{"unreported_conflict"};

// A check may return one of several conflicts, and may add to the message.
sim::Violation failed_check(const NamedConflicts& named_conflicts, const std::string& rule,
                            const std::string& problem, NodeId node, Instant now) {
  auto found = std::ranges::find_if(named_conflicts,
                                    [&](const auto& named) { return named.first == problem; });
  if (found == named_conflicts.end() && named_conflicts.size() == 1 &&
      problem.find(named_conflicts.front().first) != std::string::npos)
    found = named_conflicts.begin();
  return {rule, problem, node, now,
          found == named_conflicts.end() ? std::vector<sim::NamedNotice>() : found->second};
}

auto evaluate(NamedConflicts& named_conflicts, const auto& check, const void* cluster,
              auto... more) {
  named_conflicts.clear();
  try {
    return check.second(cluster, more...);
  } catch (const std::exception& error) {
    fail("the check '" + check.first + "' threw an exception", error);
  }
}

using Invariant = Checks::Named<std::string>::value_type;

// An invariant such as `running.at(node)->is_valid()` says nothing about an empty cluster.
std::string evaluate_without_nodes(NamedConflicts& named_conflicts, const Invariant& invariant,
                                   const void* cluster) {
  named_conflicts.clear();
  try {
    return invariant.second(cluster);
  } catch (const std::out_of_range&) {
    return "";
  } catch (const std::bad_optional_access&) {
    return "";
  } catch (const std::exception& error) {
    fail("the check '" + invariant.first + "' threw an exception", error);
  }
}

// An invariant may also dereference `running.begin()`, so a child process tries it first.
bool survive_without_nodes(std::span<const Invariant> invariants, const void* cluster) {
  Child trial([&] {
    const rlimit seconds{5, 5};
    setrlimit(RLIMIT_CPU, &seconds);
    prctl(PR_SET_DUMPABLE, 0);
    signal(SIGSEGV, SIG_DFL);
    close(STDERR_FILENO);
    for (const Invariant& invariant : invariants) {
      try {
        (void)invariant.second(cluster);
      } catch (const std::exception&) {  // the parent will see the same exception
      }
    }
  });
  return trial.wait() == End{};
}

std::vector<std::string> those_that_need_a_node(std::span<const Invariant> invariants,
                                                const void* cluster) {
  std::vector<std::string> names;
  if (invariants.empty() || survive_without_nodes(invariants, cluster)) return names;
  for (const Invariant& invariant : invariants) {
    if (!survive_without_nodes({&invariant, 1}, cluster)) names.push_back(invariant.first);
  }
  return names;
}

void require_unique(const std::vector<std::string>& names, const std::string& plural) {
  std::set<std::string> seen;
  for (const std::string& name : names) {
    if (!seen.insert(name).second)
      throw std::invalid_argument("two " + plural + " are called '" + name + "'; rename one");
  }
}

// A misspelt name would silently turn invariants off.
void require_notices(const Declaration& declaration) {
  const auto& known = declaration.notice_names;
  const byzantine::Declaration& declared = *declaration.description.byzantine;
  if (declared.decision.empty()) return;
  for (const auto& [member, name] :
       {std::pair("decision", declared.decision), std::pair("proposal", declared.proposal)}) {
    if (name.empty() || std::count(known.begin(), known.end(), name) != 0) continue;
    throw std::invalid_argument(declaration.description.name + " has no notice '" + name +
                                "'; add one, or set the Byzantine declaration's '" + member +
                                "' to another notice or to \"\"");
  }
}

hosted::Description complete_description(const Declaration& declaration) {
  hosted::Description description = declaration.description;
  const std::string& name = description.name;
  if (name.empty() || name.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789_") != name.npos)
    throw std::invalid_argument(
        "'" + name + "' cannot name a protocol; use lower-case letters, digits and underscores");
  const auto add_names = [](const auto& checks, std::vector<std::string>& names) {
    for (const auto& check : checks) names.push_back(check.first);
  };
  add_names(declaration.checks.always, description.invariants);
  add_names(declaration.checks.monitors, description.invariants);
  add_names(declaration.checks.at_end, description.invariants);
  add_names(declaration.checks.eventually, description.liveness);
  add_names(declaration.checks.sometimes, description.coverage);
  std::vector<std::string> rules = description.invariants;
  add_names(declaration.checks.eventually, rules);
  require_unique(rules, "invariants of " + name);
  std::vector<std::string> metrics;
  add_names(declaration.checks.metrics, metrics);
  require_unique(metrics, "metrics of " + name);
  require_unique(description.coverage, "coverage conditions of " + name);
  for (const auto& types : declaration.type_names) require_unique(types, "types of " + name);
  if (description.byzantine) {
    require_notices(declaration);
    std::vector<std::string> adversaries;
    for (const auto& adversary : description.byzantine->adversaries)
      adversaries.push_back(adversary.name);
    require_unique(adversaries, "adversaries of " + name);
  }
  hosted::complete_administration(description);
  hosted::apply_timing(description);
  // Without a bound the fuzzer would never check liveness.
  auto& bound = description.fuzzing.recovers_within;
  const bool has_liveness =
      !description.liveness.empty() || (description.checks && description.checks->has_liveness());
  if (!bound && has_liveness) bound = description.fuzzing.timescale * 10;
  return description;
}

}  // namespace

CheckingSession::CheckingSession(const Checks& checks)
    : checks_(checks), need_a_node_(std::make_shared<decltype(need_a_node_)::element_type>()) {}
CheckingSession::CheckingSession(const CheckingSession& original)
    : Session(original),
      scenario(original.scenario),
      checks_(original.checks_),
      need_a_node_(original.need_a_node_),
      drop_conflicts_(original.drop_conflicts_) {
  checks_.metrics.clear();
  checks_.running_metrics.clear();
  checks_.intervals.clear();
  checks_.distributions.clear();
}
CheckingSession::~CheckingSession() = default;

const std::shared_ptr<const hosted::ClusterLayout>& CheckingSession::layout(std::uint32_t nodes) {
  if (!layout_) layout_ = std::make_shared<hosted::ClusterLayout>(scenario, nodes);
  return layout_;
}

sim::CheckedRules CheckingSession::checked_rules() const {
  using Inputs = sim::CheckedRules::Inputs;
  sim::CheckedRules rules{.partly = checks_.stateful};
  const auto add_names = [](const auto& checks, std::vector<std::string>& names) {
    for (const auto& check : checks) names.push_back(check.first);
  };
  add_names(checks_.always, rules.always);
  add_names(checks_.monitors, rules.always);
  add_names(checks_.eventually, rules.at_end);
  add_names(checks_.at_end, rules.at_end);
  for (const std::string& name : rules.partly) std::erase(rules.always, name);
  const bool sees_cluster = !checks_.always.empty() || !checks_.sometimes.empty();
  rules.inputs = sees_cluster || !rules.at_end.empty() ? Inputs::cluster_and_step : Inputs::step;
  rules.ignores_idle_steps = checks_.always.empty() && checks_.monitors.empty();
  return rules;
}

std::string CheckingSession::history() const {
  std::string key;
  for (const auto& [name, monitor] : checks_.monitors) sim::append_key(key, name, monitor(nullptr));
  return key;
}

bool CheckingSession::has_failed(const std::string& rule, const std::string& problem) {
  if (problem.empty() && !conflicts_->empty()) drop_conflicts_->insert(rule);
  return !problem.empty();
}

void CheckingSession::add_remarks(sim::Remarks& remarks) const {
  for (const std::string& rule : *drop_conflicts_) {
    remarks.add(unreported_conflict,
                "the check '" + rule +
                    "' called conflict() and still held; return the result, and call it only for a "
                    "violation",
                rule);
  }
}

void CheckingSession::check_step(const void* cluster, Instant now, NodeId node) {
  const auto fails = [&](const auto& check) {
    const std::string problem = evaluate(*conflicts_, check, cluster);
    if (has_failed(check.first, problem))
      violations.push_back(failed_check(*conflicts_, check.first, problem, node, now));
    return !problem.empty();
  };
  std::erase_if(checks_.always, fails);
  std::erase_if(checks_.monitors, fails);
  for (const auto& metric : checks_.running_metrics) evaluate(*conflicts_, metric, cluster, false);
  for (const auto& interval : checks_.intervals) evaluate(*conflicts_, interval, cluster, false);
  std::erase_if(checks_.sometimes, [&](const auto& check) {
    const bool seen = evaluate(*conflicts_, check, cluster);
    if (seen) covered.push_back(check.first);
    return seen;
  });
}

void CheckingSession::check_crash(const void* cluster, Instant now, NodeId node, bool all_down) {
  auto& skipped = *need_a_node_;
  if (all_down && !skipped) skipped = those_that_need_a_node(checks_.always, cluster);
  // Each invariant is copied, so that one with a memory does not count the crash as a step.
  std::erase_if(checks_.always, [&](Invariant copy) {
    if (all_down && std::count(skipped->begin(), skipped->end(), copy.first) > 0) return false;
    const std::string problem = all_down ? evaluate_without_nodes(*conflicts_, copy, cluster)
                                         : evaluate(*conflicts_, copy, cluster);
    if (has_failed(copy.first, problem))
      violations.push_back(failed_check(*conflicts_, copy.first, problem, node, now));
    return !problem.empty();
  });
}

std::optional<sim::Violation> CheckingSession::check_liveness(const void* cluster, Instant now) {
  for (const auto& check : checks_.eventually) {
    if (const std::string problem = evaluate(*conflicts_, check, cluster);
        has_failed(check.first, problem))
      return failed_check(*conflicts_, check.first, problem, nobody, now);
  }
  return std::nullopt;
}

void CheckingSession::judge_liveness(Instant now, const hosted::ClusterView& cluster) {
  while (auto found = unsettled(now, cluster)) {
    violations.push_back(*std::move(found));
    const auto is_it = [&](const auto& check) { return check.first == violations.back().rule; };
    if (std::erase_if(checks_.eventually, is_it) == 0) return;
  }
}

void CheckingSession::check_end(const void* cluster, Instant now) {
  for (const auto& check : checks_.at_end) {
    if (const std::string problem = evaluate(*conflicts_, check, cluster);
        has_failed(check.first, problem))
      violations.push_back(failed_check(*conflicts_, check.first, problem, nobody, now));
  }
  for (const auto& metric : checks_.metrics)
    metrics.emplace_back(metric.first, evaluate(*conflicts_, metric, cluster));
  for (const auto& metric : checks_.running_metrics)
    metrics.emplace_back(metric.first, evaluate(*conflicts_, metric, cluster, true));
  for (const auto& interval : checks_.intervals)
    open_metrics.push_back({interval.first, evaluate(*conflicts_, interval, cluster, true)});
  for (const auto& measure : checks_.distributions) {
    std::vector<double> samples = evaluate(*conflicts_, measure, cluster);
    if (!std::ranges::all_of(samples, [](double one) { return std::isfinite(one); })) {
      throw hosted::MachineFailed(hosted::machine_failure,
                                  "the distribution '" + measure.first +
                                      "' has a sample that is not finite; leave that sample out");
    }
    distributions.emplace_back(measure.first, std::move(samples));
  }
}

Declaration::Declaration(std::string name) { description.name = std::move(name); }
Declaration::Declaration(const Declaration&) = default;
Declaration::~Declaration() = default;

void Declaration::set_examples(std::string_view path, std::vector<std::string> values) {
  std::vector<std::string> paths;
  hosted::Field* found = nullptr;
  const auto search = [&](const std::string& prefix, std::vector<hosted::Field>& fields) {
    for (hosted::Field& field : fields) {
      if (paths.emplace_back(prefix + field.name) == path) found = &field;
    }
  };
  search("", description.settings);
  for (auto& request : description.requests) search(request.name + ".", request.fields);
  if (description.service && description.service->open_clients) {
    for (auto& one : description.service->operations) search(one.name + ".", one.fields);
  }
  if (found == nullptr)
    throw std::invalid_argument("examples: there is no setting or argument " +
                                sim::in_quotes(path) + "; " + sim::suggestion(path, paths));
  for (std::string& value : values) {
    if (found->kind == hosted::Field::Kind::text || !JsonTree::parse(value))
      value = hosted::json_string(value);
  }
  found->examples = std::move(values);
}

class Definition final : public hosted::Definition, public hosted::Separable {
 public:
  explicit Definition(const Declaration& declared)
      : hosted::Definition(complete_description(declared)), declaration(declared) {}

  std::unique_ptr<hosted::Session> open(const hosted::SessionOptions& options) const override {
    Checks checks = declaration.checks;
    const auto is_off = [&](const auto& check) {
      return options.scenario != nullptr && sim::is_ignored(*options.scenario, check.first);
    };
    std::erase_if(checks.eventually, is_off);  // it would hide the conditions after it
    auto session = declaration.open(checks, options.nodes);
    static_cast<CheckingSession&>(*session).scenario = options.scenario;
    return session;
  }
  std::string config_error(const std::string& config, std::uint32_t nodes) const override {
    try {
      return declaration.config_error(config, nodes);
    } catch (const Mismatch& error) {
      return error.what();
    }
  }

  Variables variables() const override {
    const auto& names = hosted::variables_of_author();
    return names && names->empty() ? Variables::none : Variables::some;
  }
  Replayer replayer(const hosted::SessionOptions& options) const override {
    return hosted::forking_replayer(*this, options);
  }
  std::vector<std::string> variable_names() const override {
    return hosted::variables_of_author().value_or(std::vector<std::string>());
  }

  const Declaration declaration;
};

std::shared_ptr<const Definition> define(const Declaration& declaration) {
  return std::make_shared<Definition>(declaration);
}

sim::Protocol protocol_of(const std::shared_ptr<const Definition>& definition) {
  sim::Protocol protocol = hosted::protocol_of(definition);
  // Arguments that do not fit their C++ types are an error in the scenario, with a position.
  protocol.format.read_arguments = [definition, read = protocol.format.read_arguments](
                                       const std::string& verb, sim::Reader& arguments,
                                       std::uint32_t nodes) {
    std::string json = read(verb, arguments, nodes);
    try {
      // Only the protocol's own client receives an operation that is not among the requests.
      if (!json.empty() && hosted::find_type(definition->description().requests, verb) != nullptr)
        definition->declaration.check_request({verb, json});
    } catch (const Mismatch& error) {
      arguments.fail(error.what());
    }
    return json;
  };
  return protocol;
}

quorum::Committee committee_for(const sim::Scenario* scenario, std::uint32_t nodes, NodeId self) {
  if (scenario != nullptr) return byzantine::committee_of(*scenario, self);
  return {quorum::ideal_keyring(0, self, nodes), nodes};
}

void fail(const std::string& what, const std::exception& error) {
  if (dynamic_cast<const std::bad_alloc*>(&error) != nullptr) throw std::bad_alloc();
  throw hosted::failure_with_details(what, error.what());
}

hosted::Timer timer_of_payload(const hosted::Payload& payload) {
  return {payload.body == "{}" ? payload.type : payload.type + payload.body};
}

hosted::Payload payload_of_timer(const hosted::Timer& timer) {
  const std::size_t brace = timer.label.find('{');
  if (brace == std::string::npos) return {timer.label};
  return {timer.label.substr(0, brace), timer.label.substr(brace)};
}

}  // namespace lockstep::author
