#include "node/harness/world.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <filesystem>
#include <stdexcept>

#include "node/harness/capabilities.hpp"
#include "sim/base/process/programs.hpp"
#include "sim/scenario/document.hpp"
#include "sim/scenario/figures.hpp"
#include "sim/scenario/formats.hpp"
#include "sim/world/declared_checks.hpp"
#include "sim/world/evidence.hpp"
#include "sim/world/ignored_violations.hpp"
#include "sim/world/relapse.hpp"
#include "sim/world/run_check.hpp"
#include "sim/world/stalls.hpp"
#include "sim/world/verdict.hpp"

namespace lockstep::processes {
namespace {

constexpr Duration ticks_every = milliseconds(50);

}  // namespace

real::Result run_on_lockstepd(const sim::Scenario& scenario, const real::Placement& placement,
                              const sim::Listener& listener) {
  require_possible(scenario);
  real::Result result;
  result.differences = differences(scenario);
  result.unobservable = protocol_of(scenario)->unknowable();
  try {
    require_runnable(placement.program);
    result.outcome = ProcessWorld(scenario, placement, listener).run();
  } catch (const sim::ScenarioError&) {
    throw;
  } catch (const std::runtime_error& error) {
    throw real::RunFailed(error.what());
  }
  if (result.outcome.verdict != sim::RunVerdict::pass) return result;  // keeps the nodes' data
  std::filesystem::remove_all(placement.folder / "nodes/keys");
  for (std::uint32_t n = 1; n <= scenario.nodes; ++n)
    std::filesystem::remove_all(placement.folder / fmt::format("nodes/n{}/data", n));
  return result;
}

ProcessWorld::ProcessWorld(const sim::Scenario& scenario, const real::Placement& placement,
                           const sim::Listener& listener)
    : scenario_(scenario),
      listener_(listener),
      protocol_(protocol_of(scenario)),
      cluster_(clock_, *protocol_, scenario, placement,
               [this](const sim::Violation& end) {
                 faults_.tell({end.at, "crash", end.text, {end.node}, {}});
               }),
      network_(scenario, clock_),
      faults_(scenario, clock_, *protocol_, cluster_, network_.channels(), recovery_),
      clients_(scenario, clock_, recovery_) {}

sim::Outcome ProcessWorld::run() {
  cluster_.start();
  clock_.start();
  faults_.begin();
  for (const ScheduledRequest& request : protocol_->requests()) {
    clock_.at(request.at, [this, request] {
      if (!over_) protocol_->send(request, cluster_[request.node]);
    });
  }
  clients_.start(*protocol_, cluster_.servers(), network_);
  tick();
  const Instant end = Instant() + scenario_.duration;
  clock_.run_until([&] { return stopped_early_ || clock_.now() >= end; },
                   scenario_.duration + seconds(5));
  over_ = true;
  faults_.end();
  ended_ = stopped_early_ ? clock_.now() : end;
  clients_.end();
  claims_.ends(ended_, recovery_);
  protocol_->ends(network_.channels().links().groups_of(answering()), recovery_.calm_since);
  cluster_.finish(ended_);
  return judge();
}

void ProcessWorld::tick() {
  if (over_) return;
  cluster_.look_for_dead();
  follow_service();
  look_for_agreement();
  look_at_states();
  cluster_.ask();
  if (stable_for_long_enough()) stopped_early_ = true;
  clock_.at(clock_.now() + ticks_every, [this] { tick(); });
}

sim::EndpointSet ProcessWorld::answering() {
  sim::EndpointSet live;
  for (std::uint32_t n = 0; n < cluster_.size(); ++n) {
    if (cluster_[n].answers()) live.push_back(n);
  }
  return live;
}

void ProcessWorld::look_at_states() {
  for (const std::uint32_t n : answering()) {
    if (cluster_[n].status().at == NodeStatus().at) return;  // it has said nothing yet
  }
  claims_.advances(clock_.now());
  sim::NodeChange change{};
  for (change.node = 0; change.node < cluster_.size(); ++change.node)
    claims_.changed(clock_.now(), change);
}

void ProcessWorld::follow_service() {
  sim::Channels& channels = network_.channels();
  const std::vector<sim::EndpointSet> groups = channels.links().groups_of(answering());
  const bool serves = protocol_->serves(groups, channels.links());
  timeline_.note(clock_.now(),
                 {.has_leader = serves, .serves = serves, .may_act = protocol_->may_act(groups)});
  recovery_.note_service(serves, clock_.now(), channels.counts.last_loss);
}

// Where no client waits, agreement is what recovery means, of everybody as it was after the last
// fault.
void ProcessWorld::look_for_agreement() {
  if (recovery_.waiting_since || recovery_.recovered || recovery_.agreed || recovery_.outage_since)
    return;
  const sim::EndpointSet live = answering();
  for (const std::uint32_t n : live) {
    if (cluster_[n].status().at < recovery_.calm_since) return;
  }
  if (protocol_->agreed(network_.channels().links().groups_of(live)))
    recovery_.agreed = clock_.now();
  if (scenario_.workload.clients == 0) recovery_.recovered = recovery_.agreed;
}

bool ProcessWorld::stable_for_long_enough() const {
  if (!scenario_.until.leader_stable_for) return false;
  const auto since = protocol_->leader_since(faults_.told());
  return since && clock_.now() - *since >= *scenario_.until.leader_stable_for;
}

sim::Outcome ProcessWorld::judge() {
  sim::Outcome outcome;
  Conclusion seen = protocol_->conclude(faults_.told(), ended_);
  const auto& history = clients_.history();
  protocol_->judge_clients(history, ended_, seen, outcome);
  std::set<std::string> witnesses(seen.witnesses.begin(), seen.witnesses.end());
  witnesses.insert(faults_.witnesses().begin(), faults_.witnesses().end());
  network_.channels().add_witnesses(witnesses);
  std::vector<sim::Violation>& violations = outcome.violations;
  violations = std::move(seen.violations);
  violations.insert(violations.end(), cluster_.violations().begin(), cluster_.violations().end());

  recovery_.finished();
  sim::note_final_stall(scenario_, history, ended_, network_.channels().counts.last_loss,
                        recovery_);
  if (!stopped_early_) {
    sim::Channels& channels = network_.channels();
    sim::judge_recovery(scenario_.expect, recovery_, ended_, violations, outcome);
    // A real client may always have to look for a node that answers.
    sim::judge_stalls(scenario_, history,
                      {recovery_.calm_since, ended_, channels.counts.last_loss,
                       !faults_.is_even() || !channels.links().untouched(), true},
                      violations, outcome);
    sim::judge_relapses(scenario_.expect, recovery_, ended_, violations, outcome);
  }
  for (auto& violation : claims_.take()) violations.push_back(std::move(violation));
  claims_.doubt(ended_, outcome);
  outcome.figures.emplace_back("recovery_ms", sim::recovery_ms(recovery_));
  outcome.figures.insert(outcome.figures.end(), seen.figures.begin(), seen.figures.end());
  protocol_->complete_figures(ended_, timeline_, outcome);
  if (scenario_.workload.clients > 0)
    sim::add_client_figures(scenario_.workload, history, ended_, timeline_.down_since(), outcome);
  sim::name_instants(scenario_, outcome);
  sim::judge_claims(real_claims(scenario_.expect.claims, *protocol_, history), history, witnesses,
                    ended_, violations, outcome);
  sim::drop_ignored(scenario_, violations);
  sim::settle_verdict(scenario_.expect, violations, witnesses, outcome, protocol_->unknowable());
  // What the nodes sent one another is not counted; the names are the simulator's.
  auto place = outcome.figures.begin();
  for (const sim::FigureSpec& figure : sim::world_figures()) {
    if (!outcome.find_figure(figure.name))
      place = outcome.figures.emplace(place, figure.name, std::nan("")) + 1;
  }
  outcome.steps = seen.steps.size();
  outcome.witnesses.assign(witnesses.begin(), witnesses.end());
  outcome.history = history;
  outcome.ended = ended_;
  // Only steps with a notice are seen, so a node that runs may show none.
  if (outcome.steps > 0 || scenario_.down.size() == scenario_.nodes)
    sim::judge_evidence(scenario_, outcome);
  list_checks(outcome);
  for (const auto& [rule, gap] : seen.unjudged.entries()) {
    const auto is_of_rule = [&name = rule](const auto& one) { return one.rule == name; };
    if (outcome.checks.is_judged(rule) && std::ranges::none_of(violations, is_of_rule))
      outcome.checks.skipped(rule, gap.reason, gap.remedy);
  }
  write_trace(std::move(seen.steps), violations);
  return outcome;
}

void ProcessWorld::list_checks(sim::Outcome& outcome) const {
  const sim::Expect& expect = scenario_.expect;
  const bool had_time =
      expect.recovers_within && ended_ - recovery_.calm_since >= *expect.recovers_within;
  sim::list_declared_checks(scenario_, {.liveness = had_time},
                            stopped_early_ ? sim::RunEnding::stopped : sim::RunEnding::complete,
                            outcome);
  outcome.signs.add_operations(outcome.history);
  for (const std::string& rule : scenario_.format->rules) {
    if (sim::has_timing(rule, sim::RuleTiming::recovery) || protocol_->rules().contains(rule) ||
        !outcome.checks.entries().contains(rule))
      continue;
    outcome.checks.skipped(rule, "lockstepd does not show its steps", "use --node generic");
    // The rule stays in the list if its premise may have occurred unseen.
    const sim::RuleSpec* const spec = sim::find_rule(*scenario_.format, rule);
    if (spec == nullptr) continue;
    for (const std::string_view sign : spec->premise.signs) {
      const bool is_condition = std::ranges::count(scenario_.format->witnesses, sign) > 0;
      const bool is_measured = !std::isnan(outcome.find_figure(sign).value_or(std::nan("")));
      if (is_condition ? protocol_->unknowable().contains(sign) : !is_measured)
        outcome.signs.expect(sign);
    }
  }
  for (const auto& [name, limit] : expect.claims.figures) {
    if (protocol_->unmeasured().contains(name))
      outcome.checks.skipped("expect.figures " + name, sim::not_observable_reason,
                             sim::not_observable_remedy);
  }
  if (std::ranges::all_of(expect.claims.figures, [&](const auto& claim) {
        const auto& [name, limit] = claim;
        return protocol_->unmeasured().contains(name);
      }))
    outcome.checks.remove("expect.figures");
}

void ProcessWorld::write_trace(std::vector<sim::TracedStep> steps,
                               const std::vector<sim::Violation>& violations) {
  std::vector<sim::TraceLine> trace;
  for (auto& step : steps) trace.emplace_back(std::move(step));
  for (const auto& fault : faults_.told()) trace.emplace_back(fault);
  for (const auto& v : violations)
    trace.emplace_back(
        sim::TracedViolation{v.at, 0, v.node, v.rule, v.text, v.notices, v.operations});
  const auto instant = [](const sim::TraceLine& line) {
    return std::visit([](const auto& item) { return item.at; }, line);
  };
  std::stable_sort(trace.begin(), trace.end(),
                   [&](const auto& a, const auto& b) { return instant(a) < instant(b); });
  for (sim::TraceLine& line : trace) listener_(std::move(line));
}

}  // namespace lockstep::processes
