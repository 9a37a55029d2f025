// World, part two: a machine takes a step. Included by world.hpp.
#pragma once

#include "sim/world/traced_event.hpp"
#include "sim/world/world.hpp"

namespace lockstep::sim {

[[gnu::flatten]] Digest with_step(Digest digest, Instant now, std::uint32_t endpoint,
                                  const auto& event, const auto& effects) {
  fold(digest, now);
  digest.word(endpoint);
  fold(digest, event);
  fold(digest, effects);
  return digest;
}

template <class P>
void World<P>::step_node(std::uint32_t n, const NodeEvent& event, std::uint64_t message) {
  ++steps_;
  Node& node = nodes_[n];
  const Instant told =
      real_ ? real_->step_clock() : node.clock.plain() ? now_ : node.clock.tell(now_);
  effects_.clear();
  try {
    node.machine->step(told, event, effects_);
  } catch (const CheckFailed& failed) {
    return step_failed(nodes_.endpoint_of(n), event, failed.what());
  }
  if (real_ && !confirm_real_effects()) return;
  if (options_.digest) digest_ = with_step(digest_, now_, n, event, effects_);
  if (options_.digest_listener) report_digest(nodes_.endpoint_of(n), event, effects_);
  if constexpr (requires { watch_.delivered(message, n); }) watch_.delivered(message, n);
  if constexpr (requires { watch_.clock_tells(told); }) watch_.clock_tells(told);
  if (!nodes_.is_copy(n)) watch_.stepped(now_, id(n), *node.machine, event, effects_);
  if (options_.listener) trace_step(n, event, message);
  if (observed_ && !nodes_.is_copy(n)) observe(n, &event);
  if constexpr (is_byzantine) {
    if (engine_) show_engine(n, event);
  }
  perform_node_effects(n);
  if (options_.listener) options_.listener(std::move(traced_));
  if constexpr (is_byzantine) {
    if (engine_) engine_->step_ends();
  }
  if constexpr (requires { watch_.ends_run(agenda_.size()); })
    stop_ = watch_.ends_run(agenda_.size()) || stop_;
  if (observed_ || !watch_.violations().empty()) collect_violations();
  if (!watch_.take_change()) return;
  look_ = true;
  if (!nodes_.is_copy(n)) vacancies_.note(now_, n, leads(*node.machine));
}

// Before the effects are performed: a fault that the step sets off comes before its write ends.
template <class P>
void World<P>::observe(std::uint32_t n, const NodeEvent* event) {
  using Message = typename Alphabet::Message;
  NodeChange change{.node = n};
  if (event != nullptr) {
    const RoleView view = P::role(*nodes_[n].machine);
    change = {n, view.role, view.commit,
              std::holds_alternative<Started<typename Alphabet::Record>>(*event)};
    if (const auto* received = std::get_if<Received<Message>>(event))
      change.received = kind_of_message(received->message);
    for (const auto& effect : effects_) {
      if (const auto* sent = std::get_if<Send<Message>>(&effect))
        change.sent.push_back(kind_of_message(sent->message));
    }
  }
  faults_.changed(change);
  claims_.changed(now_, change);
}

template <class P>
void World<P>::trace_step(std::uint32_t n, const NodeEvent& event, std::uint64_t message) {
  begin_trace(n, event, message);
  for (const auto& effect : effects_) traced_.effects.push_back(to_text(effect));
  if constexpr (requires { watch_.take_news(); }) traced_.news = watch_.take_news();
}

template <class P>
void World<P>::begin_trace(std::uint32_t n, const NodeEvent& event, std::uint64_t message) {
  traced_ = TracedStep{};
  traced_.number = steps_;
  traced_.at = now_;
  traced_.node = id(nodes_.endpoint_of(n));
  traced_.message = message;
  trace_event(traced_, event);
  const Machine& machine = *nodes_[n].machine;
  traced_.state = P::state_text(machine);
  if (nodes_.is_copy(n)) {  // without a role, so that nobody takes it for the first one
    traced_.second_copy = true;
    traced_.state = "second copy: " + traced_.state;
    return;
  }
  const RoleView role = P::role(machine);
  traced_.role = role.role;
  traced_.term = role.term;
  traced_.commit = role.commit;
}

template <class P>
void World<P>::step_client(std::uint32_t c, const ClientEvent& event, std::uint64_t message) {
  ++steps_;
  ++client_steps_;
  if (message != 0) ++channels_.counts.delivered;
  client_effects_.clear();
  ClientSeat& seat = clients_[c];
  const std::uint32_t endpoint = endpoints_.nodes + c;
  try {
    seat.machine->step(now_, event, client_effects_);
  } catch (const CheckFailed& failed) {
    return step_failed(endpoint, event, failed.what());
  }
  if constexpr (requires { watch_.delivered(message, endpoint); })
    watch_.delivered(message, endpoint);
  if constexpr (requires { watch_.client_stepped(now_, id(endpoint), client_effects_); })
    watch_.client_stepped(now_, id(endpoint), client_effects_);
  if (options_.digest) digest_ = with_step(digest_, now_, endpoint, event, client_effects_);
  if (options_.digest_listener) report_digest(endpoint, event, client_effects_);
  if (options_.listener) begin_client_trace(endpoint, event, message);
  perform_client_effects(c);
}

template <class P>
void World<P>::begin_client_trace(std::uint32_t endpoint, const ClientEvent& event,
                                  std::uint64_t message) {
  traced_ = TracedStep{};
  traced_.number = steps_;
  traced_.at = now_;
  traced_.node = id(endpoint);
  traced_.message = message;
  trace_event(traced_, event);
  for (const auto& effect : client_effects_) traced_.effects.push_back(to_text(effect));
}

template <class P>
template <class AnyEvent>
void World<P>::step_failed(std::uint32_t endpoint, const AnyEvent& event, const char* why) {
  broke({"internal check", why + std::string(" on ") + to_text(event), id(endpoint), now_});
  stop_ = true;
}

template <class P>
template <class AnyEvent, class AnyEffects>
void World<P>::report_digest(std::uint32_t endpoint, const AnyEvent& event,
                             const AnyEffects& effects) {
  options_.digest_listener(digest_.value(), [&] {
    TracedStep step;
    step.number = steps_;
    step.at = now_;
    step.node = id(endpoint);
    trace_event(step, event);
    for (const auto& effect : effects) step.effects.push_back(to_text(effect));
    return step;
  });
}

template <class P>
void World<P>::broke(Violation violation) {
  if (options_.listener) {
    options_.listener(
        TracedViolation{violation.at, steps_, violation.node, violation.rule, violation.text});
  }
  violations_.push_back(std::move(violation));
}

template <class P>
void World<P>::collect_violations() {
  for (auto& violation : watch_.violations()) broke(std::move(violation));
  watch_.violations().clear();
  for (auto& violation : claims_.take()) broke(std::move(violation));
}

}  // namespace lockstep::sim
