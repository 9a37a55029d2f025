// The checks that concern the whole cluster: recovery, steady leadership and the final state.
#pragma once

#include <algorithm>
#include <optional>
#include <utility>
#include <vector>

#include "sim/scenario/formats.hpp"
#include "sim/world/faults/conditions.hpp"
#include "sim/world/silent_traitors.hpp"
#include "sim/world/step/checked_step.hpp"
#include "sim/world/step/run_state.hpp"
#include "sim/world/verdict.hpp"

namespace lockstep::sim {

template <class P>
class ClusterChecks {
 public:
  ClusterChecks(RunState& run, CheckedStep<P>& step) : run_(run), step_(step) {}

  // `does` is null when the node is honest again.
  [[gnu::cold]] void note_traitor(std::uint32_t n, const std::vector<Treason>* does) {
    silent_.note(n, does);
    run_.changed = run_.service_is_outdated = true;
  }

  // Call this when RunState::changed is set. If no client waits, recovery means agreement. Once the
  // network has been quiet for `recovers_within`, the checker examines every further change.
  void check_recovery() {
    run_.changed = false;
    follow_service();
    if (run_.scenario.expect.claims.recovers_each_within)
      run_.claims.connected(step_.cluster().groups);
    if constexpr (provides::elected<P>) check_elections();
    const bool by_agreement = !run_.recovery.waiting_since && !run_.recovery.recovered &&
                              !run_.recovery.agreed && !run_.recovery.outage_since;
    const auto& bound = run_.scenario.expect.recovers_within;
    const bool quiet =
        P::Watch::judges_quiet && bound &&
        run_.now - std::max(run_.recovery.calm_since, run_.channels.counts.last_loss) > *bound;
    if (!by_agreement && !quiet) return;
    const auto view = step_.cluster();
    if (by_agreement && step_.watch.settled(view)) run_.recovery.agreed = run_.now;
    if (run_.endpoints.clients == 0) run_.recovery.recovered = run_.recovery.agreed;
    // Slow or one-way links, partial partitions, bursts and wrong clocks do not count as quiet.
    if (quiet && run_.faults.is_even() && run_.channels.links().clear_cut(view.groups)) {
      run_.quiet_checks.liveness = true;
      step_.watch.judge_quiet(run_.now, view);
      if (!step_.watch.violations().empty()) step_.collect_violations();
    }
  }

  [[gnu::cold]] Outcome finish(const std::optional<MessageAccount>& messages) {
    Outcome outcome;
    outcome.messages = messages;
    if (run_.changed) check_recovery();
    if (!run_.ends_early()) run_.now = run_.end;
    check_recovery();
    run_.load.end(run_.now);
    if (!run_.options.director) {
      const auto view = step_.cluster();
      run_.nodes_missing = view.groups.size() != 1 || view.groups[0].size() < run_.scenario.nodes;
      if constexpr (requires { step_.watch.lacks_quorum(view); })
        run_.lacks_quorum = step_.watch.lacks_quorum(view);
      step_.watch.finished(run_.now, view);
    }
    note_liveness();
    if constexpr (provides::note_quiet<P>) check_stragglers();
    if constexpr (provides::judge_clients<P>)
      step_.watch.judge_clients(run_.now, run_.recovery.calm_since, run_.load.history(),
                                run_.options, outcome);
    run_.claims.ends(run_.now, run_.recovery);
    step_.collect_violations();
    run_.begin_outcome(outcome, P::has_clients && !provides::has_registers<P>);
    step_.watch.add_witnesses(run_.witnesses);
    step_.watch.add_figures(outcome.figures);
    if constexpr (provides::complete_figures<P>)
      step_.watch.complete_figures(run_.now, run_.timeline, outcome);
    add_signs(outcome.signs);
    run_.finish_outcome(outcome);
    if constexpr (provides::list_checks<P>) step_.watch.list_checks(outcome.checks);
    return outcome;
  }

 private:
  void follow_service() {
    if constexpr (provides::service<P>) {
      const std::uint64_t changes = step_.watch.service_changes();
      if (std::exchange(service_changes_, changes) != changes) run_.service_is_outdated = true;
    }
    if (std::exchange(run_.service_is_outdated, false)) note_service();
  }

  [[gnu::noinline]] void note_service() {
    const auto lossy = with_total_losses(run_.channels.links(), run_.channels.bursts());
    auto view = lossy ? step_.nodes.cluster(*lossy) : step_.cluster();
    // Nodes that are connected but hear nothing cannot keep agreeing.
    const bool hears_nothing = lossy && largest_group_size(view.groups) < 2 &&
                               largest_group_size(step_.cluster().groups) > 1;
    std::optional<Links> spoken;
    if (!silent_.none()) leave_out_silence(view, spoken.emplace(silent_.with_cuts(*view.links)));
    ServiceState state;
    if constexpr (provides::service<P>) {
      state = step_.watch.service(view);
    } else {
      const auto leads = [this](std::uint32_t n) { return run_.vacancies.leads(n); };
      state = service_without_quorum(view.groups, leads);
    }
    if (hears_nothing) state.serves = false;
    state.elections += run_.vacancies.promotions();
    run_.timeline.note(run_.now, state);
    run_.recovery.note_service(state.serves, run_.now, run_.channels.counts.last_loss);
  }

  [[gnu::cold]] void leave_out_silence(Cluster<typename P::Machine>& view, const Links& links) {
    EndpointSet speaking;
    for (std::uint32_t n = 0; n < view.machines.size(); ++n) {
      if (silent_.sends_nothing(n)) view.machines[n] = nullptr;
      if (view.machines[n] != nullptr) speaking.push_back(n);
    }
    view.groups = links.groups_of(speaking);
    view.links = &links;
  }

  [[gnu::cold]] void add_signs(PremiseSigns& signs) {
    if (run_.scenario.format == nullptr || run_.scenario.format->rule_table.empty()) return;
    const auto view = step_.cluster();
    signs.add(survivor_sign,
              std::ranges::any_of(view.groups, [](const auto& set) { return !set.empty(); }));
    signs.add_operations(run_.load.history());
    if constexpr (provides::add_signs<P>) step_.watch.add_signs(signs);
  }

  [[gnu::cold]] void note_liveness() {
    QuietChecks& quiet = run_.quiet_checks;
    const auto& bound = run_.scenario.expect.recovers_within;
    const ProtocolFormat* format = run_.scenario.format;
    quiet.has_unnamed_rules = P::Watch::judges_quiet && format != nullptr && !format->definition &&
                              format->liveness_rules.empty();
    if (!bound || quiet.liveness) return;
    // Without clients, recovery is judged by the same conditions. Other checkers look at the end.
    quiet.liveness = P::Watch::judges_quiet
                         ? run_.endpoints.clients == 0 && run_.recovery.agreed.has_value()
                         : run_.now - run_.recovery.calm_since >= *bound;
  }

  // With `expect.steady`, no leader may be elected while the network is quiet.
  void check_elections() {
    const Expect& expect = run_.scenario.expect;
    if (!expect.steady || reported_election_ || !step_.watch.elected() || !run_.faults.is_even())
      return;
    const Instant calm = std::max(run_.recovery.calm_since, run_.channels.counts.last_loss);
    const Instant quiet = calm + *expect.recovers_within;
    if (quiet_at_ && *quiet_at_ < quiet) quiet_at_.reset();
    if (!quiet_at_ && run_.now > quiet) {
      quiet_at_ = run_.now;
      step_.watch.note_quiet(run_.now);
    }
    run_.quiet_checks.steady_leader = quiet_at_.has_value();
    const auto [leader, at] = *step_.watch.elected();
    if (at <= quiet) return;
    reported_election_ = true;
    run_.report(unsteady(expect, leader, calm, at));
  }

  // Given enough time, each node that the leader reaches has all that was committed when the quiet
  // period began.
  [[gnu::cold]] void check_stragglers() {
    const Expect& expect = run_.scenario.expect;
    if (!quiet_at_ || run_.now - *quiet_at_ < *expect.recovers_within / 2 || !run_.faults.is_even())
      return;
    const auto view = step_.cluster();
    run_.quiet_checks.stragglers = !run_.faults.anybody_is(condition::disloyal) &&
                                   run_.channels.links().clear_cut(view.groups);
    if (run_.quiet_checks.stragglers) step_.watch.judge_stragglers(run_.now, view);
  }

  RunState& run_;
  CheckedStep<P>& step_;
  SilentTraitors silent_{run_.endpoints.nodes};
  bool reported_election_ = false;
  std::uint64_t service_changes_ = 0;
  std::optional<Instant> quiet_at_;  // the first change in the quiet period
};

}  // namespace lockstep::sim
