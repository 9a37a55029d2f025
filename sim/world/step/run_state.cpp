#include "sim/world/step/run_state.hpp"

#include <algorithm>
#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "core/text/to_text.hpp"
#include "sim/scenario/capacities.hpp"
#include "sim/scenario/formats.hpp"
#include "sim/scenario/ignored_rules.hpp"
#include "sim/world/evidence.hpp"
#include "sim/world/faults/targets.hpp"
#include "sim/world/idle_remarks.hpp"
#include "sim/world/relapse.hpp"
#include "sim/world/stalls.hpp"
#include "sim/world/unanswered.hpp"
#include "sim/world/verdict.hpp"

namespace lockstep::sim {
namespace {

// Real nodes take their own time, and a director chooses the order of the steps.
bool times_are_simulated(const RunOptions& options) {
  return options.real == nullptr && options.director == nullptr;
}

}  // namespace

RunState::RunState(const Scenario& run_scenario, Fabric& run_fabric, const RunOptions& run_options,
                   bool has_clients, FaultableSimulation& fault_target, const FieldOf& field)
    : scenario(run_scenario),
      options(run_options),
      fabric(run_fabric),
      endpoints{scenario.nodes, has_clients ? scenario.workload.clients : 0},
      end(Instant() + scenario.duration),
      faults(scenario, endpoints, fault_target, channels.links(), channels.bursts(),
             options.listener),
      claims(scenario, field) {
  if (!times_are_simulated(options)) return;
  channels.start_queues(scenario, [&fault_target](Instant when, std::function<void()> call) {
    fault_target.at(when, std::move(call));
  });
}

RunState::~RunState() = default;

bool RunState::awaits_operations() const {
  if (now < awaited_until) return true;
  if (!scenario.expect.recovers_within || scenario.format == nullptr ||
      !scenario.format->definition)
    return false;
  const Duration wait = *scenario.until.recovered_for;
  const auto stalls = find_stalls(scenario, load.history(), recovery.calm_since, now, wait / 2);
  if (std::ranges::none_of(stalls, &Stall::lasts) &&
      !may_ignore_operations(scenario, load.history(), recovery.calm_since, now))
    return false;
  awaited_until = now + std::max(wait, *scenario.expect.recovers_within / 10);
  return true;
}

void RunState::report(Violation violation) {
  if (is_ignored(scenario, violation.rule)) return;
  if (options.listener) {
    options.listener(TracedViolation{violation.at, steps, violation.node, violation.rule,
                                     violation.text, violation.notices, violation.operations});
  }
  violations.push_back(std::move(violation));
}

void RunState::collect(std::vector<Violation>& found) {
  for (Violation& violation : found) report(std::move(violation));
  found.clear();
  for (Violation& violation : claims.take()) report(std::move(violation));
}

void RunState::abort(std::uint32_t endpoint, std::string reason) {
  report({"internal check", std::move(reason), id(endpoint), now});
  stopped = true;
}

void RunState::abort_step(std::uint32_t endpoint, const char* cause, const std::string& event) {
  report({.rule = "internal check",
          .text = cause + (" on " + event),
          .node = id(endpoint),
          .at = now,
          .cause = cause});
  stopped = true;
}

void RunState::lose(std::uint32_t endpoint, std::uint64_t message, Channels::LossReason reason) {
  channels.count_loss(reason);
  if (options.listener) options.listener(TracedDrop{now, id(endpoint), message});
}

void RunState::refuse_start(std::uint32_t node, const std::string& flaw) {
  witnesses.insert("start_refused");
  const EndpointSet who{node};
  faults.tell("refused", faults.names({who}) + " refuses to start: " + flaw, who);
}

void RunState::begin_trace(std::uint32_t endpoint, std::uint64_t message) {
  traced = TracedStep{};
  traced.number = steps;
  traced.at = now;
  traced.node = id(endpoint);
  traced.message = message;
}

void RunState::trace_alteration(std::size_t first, const std::string& original, std::string altered,
                                NodeId sender) {
  if (sender != traced.node && !altered.empty()) altered += " as " + display_name(sender);
  for (std::size_t i = first; i < traced.sent.size(); ++i) {
    traced.sent[i].original = original;
    traced.sent[i].altered = altered;
  }
}

void RunState::end_trace() { options.listener(std::move(traced)); }

void RunState::begin_outcome(Outcome& outcome, bool checks_linearizability) {
  if (engine) engine->finish(stopped, outcome);
  recovery.finished();
  note_final_stall(scenario, load.history(), now, channels.counts.last_loss, recovery);
  const bool judges_recovery = !stopped && !is_ignored(scenario, "recovery");
  if (judges_recovery && scenario.expect.recovers_within && lacks_quorum && recovery.outage_since) {
    doubt_recovery_without_quorum(scenario.expect, outcome);
  } else if (judges_recovery) {
    judge_recovery(scenario.expect, recovery, now, violations, outcome);
    judge_stalls(scenario, load.history(),
                 {recovery.calm_since, now, channels.counts.last_loss,
                  !faults.is_even() || !channels.links().untouched(), nodes_missing},
                 violations, outcome);
    judge_relapses(scenario.expect, recovery, now, violations, outcome);
  }
  if (checks_linearizability)
    judge_history(scenario.expect, load.history(), now, violations, outcome, options.search_steps);
  channels.add_figures(outcome.figures);
  const double agreed_ms = recovery_ms(recovery);
  outcome.figures.emplace_back("recovery_ms", engine ? engine->recovery_ms(agreed_ms) : agreed_ms);
}

void RunState::finish_outcome(Outcome& outcome) {
  const Expect& expect = scenario.expect;
  if (engine) engine->add_figures(outcome);
  witnesses.insert(faults.witnesses().begin(), faults.witnesses().end());
  channels.add_witnesses(witnesses);
  constexpr const char* treason_names[] = {"kept_silent", "lied", "equivocated", "replayed",
                                           "forged"};
  for (std::size_t i = 0; i < treasons.size(); ++i) {
    if (treasons[i]) witnesses.insert(treason_names[i]);
  }
  if (requests > load.history().size()) witnesses.insert("client_retried");

  if (endpoints.clients > 0) {
    // The final reads of servers have no fixed time, and count as operations of a client.
    const Instant load_end = scenario.final_reads ? std::min(now, *scenario.final_phase) : now;
    add_client_figures(scenario.workload, load.history(), load_end, timeline.down_since(), outcome);
  }
  if (scenario.format != nullptr && has_role(*scenario.format, "leader"))
    timeline.add_leader_figures(now, outcome);
  if (times_are_simulated(options)) {
    channels.add_meters(now, meters);
    disk_meters.finish(now);
    const auto utilisation = std::make_shared<Utilisation>(meters.read(now));
    utilisation->omits_links = limits_bandwidth(scenario) && !scenario.network.queues;
    utilisation->load.is_open_loop = scenario.workload.rate.has_value();
    utilisation->load.think_ms = scenario.workload.think.milliseconds();
    outcome.utilisation = utilisation;
  }
  add_utilisation_figures(scenario, outcome);
  name_instants(scenario, outcome);
  judge_claims(expect.claims, load.history(), witnesses, now, violations, outcome);
  settle_verdict(expect, violations, witnesses, outcome);
  claims.doubt(now, outcome);
  for (const std::string& line : faults.triggers().unfired())
    outcome.remarks.add(untriggered_fault, line, line.substr(0, line.find(' ')));
  outcome.digest = digest.value();
  outcome.steps = steps;
  outcome.client_steps = client_steps;
  outcome.delivered = channels.counts.delivered;
  outcome.violations = std::move(violations);
  outcome.witnesses.assign(witnesses.begin(), witnesses.end());
  for (const auto& [met, times] : faults.met()) {
    const auto& [kind, role, phase] = met;
    outcome.struck.push_back({kind, std::string(role), std::string(phase), times});
  }
  if (options.keep_history) outcome.history = std::move(load.history());
  outcome.ended = now;
  judge_message_account(outcome);
  if (!options.director) judge_evidence(scenario, outcome);
  const RunEnding ending = options.director ? RunEnding::scheduled
                           : stopped        ? RunEnding::stopped
                                            : RunEnding::complete;
  list_declared_checks(scenario, quiet_checks, ending, outcome);
}

}  // namespace lockstep::sim
