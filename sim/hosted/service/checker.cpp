#include "sim/hosted/service/checker.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <map>

#include "core/text/to_text.hpp"
#include "sim/check/judging/judge.hpp"
#include "sim/check/operation_label.hpp"
#include "sim/check/state_key.hpp"
#include "sim/hosted/service/objects.hpp"
#include "sim/hosted/service/operations.hpp"
#include "sim/hosted/service/own_model.hpp"
#include "sim/hosted/service/staleness.hpp"
#include "sim/scenario/document.hpp"
#include "sim/scenario/exploration.hpp"
#include "sim/scenario/ignored_rules.hpp"
#include "sim/scenario/promised_models.hpp"
#include "sim/world/evidence.hpp"
#include "sim/world/model_checks.hpp"
#include "sim/world/step/run_state.hpp"

namespace lockstep::hosted {
namespace {

namespace judging = sim::judging;
using GapKind = judging::EvidenceGap::Kind;

bool is_switched_on(const sim::Scenario& scenario, const ConsistencyModel& model) {
  return model.is_linearizable() ? scenario.expect.linearizable != false
                                 : !sim::is_ignored(scenario, model.rule);
}

std::string describe_custom_operation(const sim::HistoryOperation& operation) {
  const std::string begin =
      fmt::format("{} {} {}", sim::operation_label(operation.id), display_name(operation.client),
                  to_text(Payload{operation.verb, operation.value}));
  if (!operation.found)
    return fmt::format("{} without a result (from {})", begin, to_text(operation.invoked));
  return fmt::format("{} returned {} ({} to {})", begin, *operation.found,
                     to_text(operation.invoked), to_text(operation.returned));
}

std::string obstacle_to_search(const sim::Scenario& scenario, const ConsistencyModel& model) {
  const bool needs_tokens = model.has_sessions && service_of(*scenario.format)->sessions;
  if (!needs_tokens && !model.is_convergence()) return {};
  return fmt::format(
      "a search {}, so {} was never tested; use the fuzzer, or list \"{}\" in expect.ignore",
      needs_tokens ? "has no clients that carry session tokens" : "makes no final reads",
      model.rule, model.rule);
}

}  // namespace

std::string why_not_searched(const sim::Scenario& scenario) {
  return obstacle_to_search(scenario, *model_of(scenario));
}

void list_unsearched_models(const sim::Scenario& scenario, sim::CheckList& checks) {
  for (const ConsistencyModel* model : sim::promised_models(scenario)) {
    if (!obstacle_to_search(scenario, *model).empty())
      checks.skipped(model->rule, "clients take no steps in a search", "use run or fuzz");
  }
}

ServiceChecker::ServiceChecker(const Service& service, const sim::Scenario& scenario,
                               const sim::RunOptions& options)
    : service_(service),
      scenario_(scenario),
      search_steps_(options.search_steps),
      directed_(options.director != nullptr),
      models_(sim::promised_models(scenario)),
      at_nodes_(service, scenario, directed_) {
  has_servers_ =
      !service.open_clients && !(std::ranges::all_of(models_, &ConsistencyModel::is_linearizable) &&
                                 service.models.at(0).is_linearizable());
  std::erase_if(models_, [&](const ConsistencyModel* model) {
    return !is_switched_on(scenario, *model) ||
           (directed_ && !obstacle_to_search(scenario, *model).empty());
  });
  if (scenario.final_reads && !directed_) influence_.emplace(service, scenario.nodes);
  if (influence_ && options.real != nullptr) influence_->stop_following();
}

void ServiceChecker::corrupted(NodeId node) {
  faulty_.insert(node);
  if (influence_) influence_->stop_following();
}

bool ServiceChecker::stepped(Instant now, NodeId node, const Event& event, const Effects& effects) {
  if (const auto* request = std::get_if<Requested<Payload>>(&event))
    at_nodes_.requested(now, node, *request);
  bool ended = false;
  for (const Effect& effect : effects) {
    const auto* answer = std::get_if<Answer<Payload>>(&effect);
    if (answer == nullptr || faulty_.contains(node)) continue;
    require_known_request(node, *answer);
    ended = at_nodes_.answered(now, node, *answer) || ended;
  }
  if (influence_) influence_->stepped(now, node, event, effects);
  return ended;
}

// A traitor may have changed an ID that travelled in a message.
void ServiceChecker::require_known_request(NodeId node, const Answer<Payload>& answer) const {
  if (!faulty_.empty() || !is_from_client(answer.id)) return;
  if (answer.id != RequestId() && sim::RunState::client_of(answer.id) < scenario_.workload.clients)
    return;
  throw MachineFailed(
      malformed_reply,
      fmt::format("{} sent the reply {} with the ID {}, which no request has; use the request's ID",
                  display_name(node), to_text(answer.reply), answer.id.value()));
}

std::vector<sim::Violation> ServiceChecker::judge(Instant now, const Operations& of_clients,
                                                  sim::Outcome& outcome) {
  const bool measures = !directed_ && !service_.models.at(0).is_linearizable();
  if (models_.empty() && !measures && !judging::HistoryKeeper::is_waiting()) return {};
  const Operations history = merged_with(of_clients);
  judging::JudgedHistory judged = judged_history(history);
  if (measures) figures_ = measure_staleness(service_, scenario_, judged, of_clients.size());
  judging::JudgeOptions options{search_steps_};
  if (service_.kind == Service::Kind::custom)
    options.describe = [&](std::size_t place) { return describe_custom_operation(history[place]); };
  std::optional<judging::SequentialObject> own_model;
  if (judged.has_own_model) options.own_model = &own_model.emplace(own_model_of(service_));
  std::vector<judging::ModelVerdict> verdicts = judging::judge_promises(judged, options);
  if (own_model && std::ranges::any_of(verdicts, &judging::ModelVerdict::is_violated))
    require_repeatable(*own_model, history);
  verdicts_ = std::move(verdicts);
  judging::HistoryKeeper::offer(std::move(judged));
  std::vector<sim::Violation> violations;
  sim::report_models(verdicts_, now, violations, outcome);
  return violations;
}

// The operations that were recorded at the nodes come last.
ServiceChecker::Operations ServiceChecker::merged_with(const Operations& of_clients) const {
  if (of_clients.empty() || (directed_ && !at_nodes_.operations().empty()))
    return at_nodes_.operations();
  Operations merged = of_clients;
  // The others got their arguments when a client took them up.
  for (sim::HistoryOperation& one : merged) {
    if (!one.was_sent()) generate_arguments(service_, scenario_, one);
  }
  judging::start_when_sent(merged, judging::pipeline_send_times(merged));
  judging::start_when_sent(merged, send_times_);
  for (const sim::HistoryOperation& at_node : at_nodes_.operations()) {
    // The two histories have no common order within an instant.
    sim::HistoryOperation& operation = merged.emplace_back(at_node);
    operation.invoked_order = 0;
    operation.returned_order = UINT64_MAX;
  }
  return merged;
}

judging::JudgedHistory ServiceChecker::judged_history(const Operations& history) const {
  const bool is_object = service_.object != Service::Object::none;
  judging::JudgedHistory judged{data_type_of(service_), history};
  for (const ConsistencyModel* model : models_) judged.models.push_back(model->name);
  judged.has_own_model = service_.kind == Service::Kind::custom && !is_object;
  judged.is_read_only = std::ranges::all_of(
      service_.operations, [&](const PayloadType& type) { return service_.is_read(type.name); });
  if (is_object) {
    for (sim::HistoryOperation& one : judged.operations) to_checked_form(service_, one);
  }
  add_sessions(judged);
  if (influence_) add_final_phase(history, judged);
  return judged;
}

// For the operations that were recorded at the nodes. In a search, each node has a session.
void ServiceChecker::add_sessions(judging::JudgedHistory& judged) const {
  std::size_t place = judged.operations.size() - at_nodes_.given_clients().size();
  NodeId unused(client_base + scenario_.workload.clients);
  std::map<std::uint64_t, NodeId> by_number;
  for (const std::uint64_t number : at_nodes_.given_clients()) {
    if (number != 0 && !service_.sessions) {
      judged.facts[place].session = by_number.try_emplace(number, ++unused).first->second;
    } else if (!directed_) {
      judged.facts[place].session = ++unused;
    }
    ++place;
  }
}

void ServiceChecker::add_final_phase(const Operations& history,
                                     judging::JudgedHistory& judged) const {
  const auto note_gap = [&](const std::string& cause, const std::string& remedy) {
    if (judged.final_read_gap.empty()) judged.set_final_read_gap(cause, remedy);
  };
  judged.settled = scenario_.final_reads;
  std::set<std::string> read;
  for (const sim::HistoryOperation& one : history) {
    if (one.invoked < judged.settled || faulty_.contains(one.client)) continue;
    if (one.outcome == sim::HistoryOperation::Outcome::ok) {
      read.insert(one.key);
    } else if (one.reason != "redirect") {
      note_gap(display_name(one.client) + " did not complete its final read",
               "make the nodes reply, or raise workload.attempt_timeout");
    }
  }
  for (std::size_t place = 0; place < history.size(); ++place) {
    const sim::HistoryOperation& one = history[place];
    if (service_.is_read(one.verb) || !one.was_sent()) continue;
    if (one.returned > scenario_.final_phase.value() + scenario_.workload.timeout) {
      judged.set_final_read_gap("the clients were still writing in the final phase",
                                "lower the load");
      judged.may_have_settled_late = true;
    }
    if (!read.contains(one.key)) {
      note_gap("a key was written, but not read in the end",
               "keep a node running, and set workload.keys");
    }
    if (one.outcome != sim::HistoryOperation::Outcome::ok) continue;
    if (influence_->depends_on(one, down_)) judged.facts[place].may_be_lost = true;
    if (influence_->is_unseen_add(one)) judged.facts[place].is_unseen = true;
  }
}

// Whether the scenario tried to provide what the check lacks, so that a warning is not enough.
bool ServiceChecker::was_asked_for(const judging::ModelVerdict& verdict, Instant ended) const {
  const auto& [kind, first_attempt] = verdict.gap.value();
  if (kind == GapKind::no_obligation) return false;
  if (verdict.model != "linearizable") return true;  // whoever names a model asks for its check
  if (kind == GapKind::no_success)
    return first_attempt || scenario_.workload.clients > 0 || scenario_.expect.linearizable;
  // A write that began late may simply be under way.
  return first_attempt &&
         (kind == GapKind::no_read || first_attempt->since_start() < ended.since_start() / 2);
}

void ServiceChecker::amend(sim::Outcome& outcome) const {
  outcome.node_history = at_nodes_.operations();
  sim::CheckList& checks = outcome.checks;
  for (const ConsistencyModel* model : sim::promised_models(service_)) checks.remove(model->rule);
  if (!service_.has_transactions()) checks.remove(linearizability_rule);
  for (const ConsistencyModel* model : models_)
    checks.skipped(model->rule, "the run ended early", "correct the violation");
  sim::list_models(verdicts_, checks);
  if (directed_) return list_unsearched_models(scenario_, checks);
  if (outcome.verdict != sim::RunVerdict::pass || !outcome.violations.empty()) return;
  for (const judging::ModelVerdict& verdict : verdicts_) {
    if (!verdict.gap || !was_asked_for(verdict, outcome.ended)) continue;
    if (sim::excuses_lack_of_progress(scenario_)) return;
    outcome.verdict = sim::RunVerdict::undecided;
    outcome.reasons.insert(outcome.reasons.begin(),
                           sim::not_checked_text({sim::rule_of_model(verdict.model)},
                                                 verdict.gap->reason(), verdict.gap->remedy()));
    return;
  }
}

// A search relies on these conditions alone, whereas a run also has its list of checks.
void ServiceChecker::add_witnesses(std::set<std::string>& witnesses) const {
  const auto has_result = [](const judging::ModelVerdict& verdict) {
    return !verdict.gap || verdict.gap->kind == GapKind::no_write ||
           verdict.gap->kind == GapKind::no_obligation;
  };
  if (verdicts_.empty() || !std::ranges::all_of(verdicts_, has_result)) return;
  witnesses.insert(result_checked);
  if (directed_ && std::ranges::all_of(verdicts_, [](const auto& one) { return !one.gap; }))
    witnesses.insert(write_observed);
}

void ServiceChecker::add_figures(std::vector<std::pair<std::string, double>>& figures) const {
  figures.insert(figures.end(), figures_.begin(), figures_.end());
  if (!figures_.empty()) return;
  for (const sim::FigureSpec& unmeasured : staleness_figures(service_))
    figures.emplace_back(unmeasured.name, std::nan(""));
}

void ServiceChecker::search_step(Instant now, NodeId node, const Event& event,
                                 const Effects& effects, std::vector<sim::Violation>& violations) {
  if (const auto* request = std::get_if<Requested<Payload>>(&event))
    sim::append_key(searched_, false, request->id);
  for (const Effect& effect : effects) {
    if (const auto* answer = std::get_if<Answer<Payload>>(&effect))
      sim::append_key(searched_, true, *answer);
  }
  if (!stepped(now, node, event, effects)) return;
  sim::Outcome outcome;
  for (sim::Violation& found : judge(now, {}, outcome)) violations.push_back(std::move(found));
  if (outcome.verdict == sim::RunVerdict::undecided)
    throw sim::ScenarioError(scenario_.file, {}, "explore", outcome.reasons.front());
}

void ServiceChecker::add_rules(sim::CheckedRules& rules) const {
  using Inputs = sim::CheckedRules::Inputs;
  if (service_.open_clients || (models_.empty() && model_of(scenario_)->is_linearizable())) return;
  for (const ConsistencyModel* model : models_) {
    if (std::ranges::count(rules.always, model->rule) == 0) rules.always.push_back(model->rule);
  }
  rules.always.emplace_back(malformed_reply);
  // In these cases, the search's own record of the outputs does not determine the history.
  const auto& plan = scenario_.exploration;
  if (rules.inputs == Inputs::cluster && plan && (plan->runs_first || !plan->ordered_history))
    rules.inputs = Inputs::cluster_and_step;
}

}  // namespace lockstep::hosted
