#include "sim/hosted/service/checker.hpp"

#include <fmt/format.h>

#include <algorithm>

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
  note_evidence(now, history);
  const auto found = check_history(service_, history, sim::SearchLimit().with(search_steps_));
  has_run_ = true;
  gave_up_ = found.verdict == sim::Verdict::undecided;
  if (found.verdict == sim::Verdict::violated)
    return sim::Violation{linearizability_rule, found.text, nobody, now};
  if (gave_up_) {
    outcome.verdict = sim::RunVerdict::undecided;
    outcome.reasons.push_back("linearizability: " + found.text);
  }
  return std::nullopt;
}

void ServiceChecker::note_evidence(Instant now, const std::vector<sim::HistoryOperation>& history) {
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
    if (service_.is_read(one.verb)) continue;
    write_seen_ = write_seen_ ||
                  (ok && (service_.kind == Service::Kind::custom || !one.is("cas") || one.swapped));
    // A write that began late may simply be under way.
    write_wanted_ = write_wanted_ || (!ok && one.invoked.since_start() < now.since_start() / 2);
  }
}

void ServiceChecker::amend(sim::Outcome& outcome) const {
  if (scenario_.expect.linearizable == false) return;
  sim::CheckList& checks = outcome.checks;
  if (!has_run_)
    return checks.skipped(linearizability_rule, "the run ended early", "correct the violation");
  if (gave_up_) {
    return checks.skipped(linearizability_rule, "the search for an order reached its limit",
                          "use fewer clients or operations");
  }
  const auto writes = [&](const PayloadType& type) { return !service_.is_read(type.name); };
  const bool has_write = write_seen_ || std::ranges::none_of(service_.operations, writes);
  if (sim::list_linearizability(completed_, result_seen_, has_write, checks) || directed_) return;
  if (outcome.verdict != sim::RunVerdict::pass || !outcome.violations.empty()) return;
  const bool was_tried =
      completed_ ? (result_seen_ ? write_wanted_ : result_wanted_)
                 : invoked_ || scenario_.workload.clients > 0 || scenario_.expect.linearizable;
  if (!was_tried || sim::excuses_lack_of_progress(scenario_)) return;
  const sim::CheckList::Entry& gap = checks.entries().at(linearizability_rule);
  outcome.verdict = sim::RunVerdict::undecided;
  outcome.reasons.insert(outcome.reasons.begin(),
                         sim::not_checked_text({linearizability_rule}, gap.reason, gap.remedy));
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
