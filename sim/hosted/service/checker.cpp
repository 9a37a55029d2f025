#include "sim/hosted/service/checker.hpp"

#include <fmt/format.h>

#include "core/text/to_text.hpp"
#include "sim/check/state_key.hpp"
#include "sim/hosted/service/history_check.hpp"
#include "sim/scenario/document.hpp"
#include "sim/scenario/exploration.hpp"
#include "sim/world/evidence.hpp"
#include "sim/world/step/run_state.hpp"

namespace lockstep::hosted {

ServiceChecker::ServiceChecker(const Service& service, const sim::Scenario& scenario,
                               const sim::RunOptions& options)
    : service_(service),
      scenario_(scenario),
      search_steps_(options.search_steps),
      directed_(options.director != nullptr),
      at_nodes_(service, scenario, directed_) {}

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

std::optional<sim::Violation> ServiceChecker::judge(
    Instant now, const std::vector<sim::HistoryOperation>& of_clients, sim::Outcome& outcome) {
  if (scenario_.expect.linearizable == false) return std::nullopt;
  std::vector<sim::HistoryOperation> merged = at_nodes_.operations();
  if (!merged.empty() && !directed_ && !of_clients.empty()) {
    // The two histories have no common order within an instant.
    for (sim::HistoryOperation& operation : merged) {
      operation.invoked_order = 0;
      operation.returned_order = UINT64_MAX;
    }
    merged.insert(merged.begin(), of_clients.begin(), of_clients.end());
  }
  const auto& history = merged.empty() ? of_clients : merged;
  note_evidence(history);
  const auto found = check_history(service_, history, sim::SearchLimit().with(search_steps_));
  if (found.verdict == sim::Verdict::violated)
    return sim::Violation{linearizability_rule, found.text, nobody, now};
  if (found.verdict == sim::Verdict::undecided) {
    outcome.verdict = sim::RunVerdict::undecided;
    outcome.reasons.push_back("linearizability: " + found.text);
  }
  return std::nullopt;
}

void ServiceChecker::note_evidence(const std::vector<sim::HistoryOperation>& history) {
  for (const sim::HistoryOperation& one : history) {
    const bool ok = one.outcome == sim::HistoryOperation::Outcome::ok;
    const bool has_result = service_.kind == Service::Kind::custom
                                ? service_.is_read(one.verb) || service_.reads.empty() ||
                                      (ok && one.found->ends_with('}'))
                                : one.is("get") || one.is("cas");
    invoked_ = true;
    completed_ = completed_ || ok;
    result_wanted_ = result_wanted_ || has_result;
    result_seen_ = result_seen_ || (has_result && ok);
  }
}

void ServiceChecker::amend(sim::Outcome& outcome) const {
  if (result_seen_ || directed_ || scenario_.expect.linearizable == false) return;
  if (outcome.verdict != sim::RunVerdict::pass || !outcome.violations.empty()) return;
  const bool has_clients = scenario_.workload.clients > 0;
  // With `linearizable`, the simulator has already judged a workload without any success.
  if (!completed_ && has_clients && !sim::evidence_of(outcome).gap(scenario_).empty()) return;
  const bool was_tried = completed_
                             ? result_wanted_
                             : invoked_ || has_clients || scenario_.expect.linearizable.has_value();
  const std::string gap = fmt::format(
      "no {} succeeded, so linearizability was not checked; {}", completed_ ? "read" : "operation",
      was_tried ? "check that the nodes get requests and reply, or make the run longer"
                : "add a workload with reads");
  if (was_tried && !sim::excuses_lack_of_progress(scenario_)) {
    outcome.verdict = sim::RunVerdict::undecided;
    outcome.reasons.insert(outcome.reasons.begin(), gap);
  } else {
    outcome.reasons.push_back("warning: " + gap);
  }
}

void ServiceChecker::add_witnesses(std::set<std::string>& witnesses) const {
  if (result_seen_) witnesses.insert(result_checked);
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
  if (auto violation = judge(now, {}, outcome)) violations.push_back(*std::move(violation));
  if (outcome.verdict == sim::RunVerdict::undecided)
    throw sim::ScenarioError(scenario_.file, {}, "explore", outcome.reasons.front());
}

void ServiceChecker::add_rules(sim::CheckedRules& rules) const {
  using Inputs = sim::CheckedRules::Inputs;
  if (service_.open_clients || scenario_.expect.linearizable == false) return;
  rules.always.insert(rules.always.end(), {linearizability_rule, malformed_reply});
  // In these cases, the search's own record of the outputs does not determine the history.
  const auto& plan = scenario_.exploration;
  if (rules.inputs == Inputs::cluster && plan && (plan->runs_first || !plan->ordered_history))
    rules.inputs = Inputs::cluster_and_step;
}

}  // namespace lockstep::hosted
