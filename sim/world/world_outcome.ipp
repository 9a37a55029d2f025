// World, part six: what a run comes to. Included by world.hpp.
#pragma once

#include "sim/world/evidence.hpp"
#include "sim/world/verdict.hpp"
#include "sim/world/world.hpp"

namespace lockstep::sim {

// Called when something changed that agreement depends on. Where no client waits, agreement is what
// recovery means; and once the network has been quiet for the bound a scenario gives, the watch
// judges every further change.
template <class P>
void World<P>::look_for_recovery() {
  look_ = false;
  if (scenario_.expect.claims.recovers_each_within)
    claims_.connected(nodes_.cluster(channels_.links()).groups);
  if constexpr (requires { watch_.elected(); }) look_for_elections();
  const bool by_agreement = !recovery_.waiting_since && !recovery_.recovered && !recovery_.agreed;
  const auto& bound = scenario_.expect.recovers_within;
  const bool quiet = P::Watch::judges_quiet && bound &&
                     now_ - std::max(recovery_.calm_since, channels_.counts.last_loss) > *bound;
  if (!by_agreement && !quiet) return;
  const auto view = nodes_.cluster(channels_.links());
  if (by_agreement && watch_.settled(view)) recovery_.agreed = now_;
  if (endpoints_.clients == 0) recovery_.recovered = recovery_.agreed;
  // A slow link, a link that is cut one way, three nodes of which two do not see each other,
  // bursts, clocks that run wrong: the world is not quiet as long as that lasts.
  if (quiet && faults_.is_even() && channels_.links().clear_cut(view.groups)) {
    watch_.judge_quiet(now_, view);
    if (!watch_.violations().empty()) collect_violations();
  }
}

// Called when something changed: a leader may have been elected in what should be quiet.
template <class P>
void World<P>::look_for_elections() {
  const Expect& expect = scenario_.expect;
  if (!expect.steady || unsteady_ || !watch_.elected() || !faults_.is_even()) return;
  const Instant calm = std::max(recovery_.calm_since, channels_.counts.last_loss);
  const Instant quiet = calm + *expect.recovers_within;
  if (quiet_at_ && *quiet_at_ < quiet) quiet_at_.reset();
  if (!quiet_at_ && now_ > quiet) {
    quiet_at_ = now_;
    watch_.note_quiet(now_);
  }
  const auto [leader, at] = *watch_.elected();
  if (at <= quiet) return;
  unsteady_ = true;
  broke(unsteady(expect, leader, calm, at));
}

// At the end: whoever the leader reaches, all that reach one another, has what was committed when
// the quiet began, if it had time.
template <class P>
void World<P>::look_for_stragglers() {
  const Expect& expect = scenario_.expect;
  if (!quiet_at_ || now_ - *quiet_at_ < *expect.recovers_within / 2 || !faults_.is_even()) return;
  const auto view = nodes_.cluster(channels_.links());
  if (!faults_.anybody_is(condition::disloyal) && channels_.links().clear_cut(view.groups))
    watch_.judge_stragglers(now_, view);
}

template <class P>
std::string World<P>::field(std::uint32_t n, const std::string& name) const {
  if (!nodes_[n].machine) return "down";
  const Machine& machine = *nodes_[n].machine;
  if (name == "role") return std::string(P::role(machine).role);
  if (name == "term") return std::to_string(P::role(machine).term);
  if constexpr (requires { P::field(machine, name); }) {
    if (name != "commit") return P::field(machine, name);
  }
  check(name == "commit", "a protocol that lists further fields has P::field");
  return std::to_string(P::role(machine).commit);
}

// Looks for the pending messages where they wait, independently of the counters.
template <class P>
MessageAccount World<P>::account_for_messages() {
  const auto is_message = [this](Slot slot) {
    if (const auto* item = std::get_if<ForNode>(&items_[slot])) return item->message != 0;
    const auto* item = std::get_if<ForClient>(&items_[slot]);
    return item != nullptr && item->message != 0;
  };
  MessageAccount account = channels_.account();
  const bool stopped_early = stop_ || recovered_long_ago() || fabric_.ended_early();
  for (const Agenda::Due& due : agenda_.pending()) {
    const bool overdue = !stopped_early && due.at <= end_;
    if (is_message(due.slot)) ++(overdue ? account.overdue : account.pending.not_due);
  }
  for (std::uint32_t n = 0; n < endpoints_.nodes; ++n) {
    for (const Slot slot : nodes_[n].pause.waiting()) {
      if (is_message(slot)) ++account.pending.receiver_paused;
    }
  }
  return account;
}

template <class P>
void World<P>::judge(Outcome& outcome) {
  const Expect& expect = scenario_.expect;
  look_for_recovery();
  load_.end(now_);
  if (!options_.director) watch_.finished(now_, nodes_.cluster(channels_.links()));
  if constexpr (requires { watch_.note_quiet(now_); }) look_for_stragglers();
  if constexpr (requires { &P::Watch::judge_clients; })
    watch_.judge_clients(now_, recovery_.calm_since, load_.history(), options_, outcome);
  claims_.ends(now_, recovery_);
  collect_violations();
  if (engine_) engine_->finish(stop_, outcome);
  recovery_.finished();
  if (!stop_) judge_recovery(expect, recovery_, now_, violations_, outcome);
  if constexpr (P::has_clients && !requires { P::has_registers; }) {
    judge_history(expect, load_.history(), now_, violations_, outcome, options_.search_steps);
  }
  watch_.add_witnesses(witnesses_);
  witnesses_.insert(faults_.witnesses().begin(), faults_.witnesses().end());
  channels_.add_witnesses(witnesses_);
  constexpr const char* treasons[] = {"kept_silent", "lied", "equivocated", "replayed", "forged"};
  for (std::size_t i = 0; i < treasons_.size(); ++i) {
    if (treasons_[i]) witnesses_.insert(treasons[i]);
  }
  if (requests_ > load_.history().size()) witnesses_.insert("client_retried");

  add_figures(outcome);
  judge_claims(expect.claims, load_.history(), witnesses_, now_, violations_, outcome);
  settle_verdict(expect, violations_, witnesses_, outcome);
  claims_.doubt(now_, outcome);
  for (std::string& line : faults_.triggers().unfired()) outcome.reasons.push_back(std::move(line));
  outcome.digest = digest_.value();
  outcome.steps = steps_;
  outcome.client_steps = client_steps_;
  outcome.delivered = channels_.counts.delivered;
  outcome.violations = std::move(violations_);
  outcome.witnesses.assign(witnesses_.begin(), witnesses_.end());
  for (const auto& [met, times] : faults_.met()) {
    const auto& [kind, role, phase] = met;
    outcome.struck.push_back({kind, std::string(role), std::string(phase), times});
  }
  if (options_.keep_history) outcome.history = std::move(load_.history());
  outcome.ended = now_;
  judge_message_account(outcome);
  if (!options_.director) judge_evidence(scenario_, outcome);
}

template <class P>
void World<P>::add_figures(Outcome& outcome) {
  auto& figures = outcome.figures;
  channels_.add_figures(figures);
  figures.emplace_back("recovery_ms", recovery_ms(recovery_));
  watch_.add_figures(figures);
  if (endpoints_.clients > 0) add_client_figures(load_.history(), now_, figures);
  if (scenario_.format != nullptr && has_role(*scenario_.format, "leader"))
    vacancies_.add_figures(now_, figures);
  name_instants(scenario_, outcome);
}

}  // namespace lockstep::sim
