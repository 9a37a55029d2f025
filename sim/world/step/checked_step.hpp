// The checked step: steps a state machine, updates the digest, checks the invariants and writes the
// trace. A driver (sim/world/drivers) chooses the events and carries out the effects.
#pragma once

#include <algorithm>
#include <cstdint>
#include <string>
#include <variant>
#include <vector>

#include "core/base/digest.hpp"
#include "core/base/machine.hpp"
#include "sim/world/faults/message_kind.hpp"
#include "sim/world/faults/targets.hpp"
#include "sim/world/nodes.hpp"
#include "sim/world/step/protocol_calls.hpp"
#include "sim/world/step/run_state.hpp"
#include "sim/world/trace/facts.hpp"
#include "sim/world/traced_event.hpp"

namespace lockstep::sim {

[[gnu::always_inline]] inline Digest with_step(Digest digest, Instant now, std::uint32_t endpoint,
                                               const auto& event, const auto& effects) {
  fold(digest, now);
  digest.word(endpoint);
  fold(digest, event);
  fold(digest, effects);
  return digest;
}

// REQUIRES: P::Byzantine.
template <class P>
byzantine::Position position_of([[maybe_unused]] P& protocol,
                                typename P::Machine::Alphabet::Message& message) {
  if constexpr (requires { P::Byzantine::position(protocol, message); }) {
    return P::Byzantine::position(protocol, message);
  } else {
    return P::Byzantine::position(message);
  }
}

template <class P>
class CheckedStep {
 public:
  using Machine = typename P::Machine;
  using Alphabet = typename Machine::Alphabet;
  using Records = std::vector<typename Alphabet::Record>;
  using NodeEvent = Event<Alphabet>;
  using ClientAlphabet = typename P::Client::Alphabet;

  explicit CheckedStep(RunState& run, P& run_protocol = stateless_protocol<P>())
      : protocol(run_protocol),
        factory(run.scenario, protocol),
        nodes(run.endpoints),
        watch(factory.make_watch()),
        run_(run) {}

  // Creates the state machine. Its first step must be Started, with the same records.
  [[gnu::cold]] void create(std::uint32_t n, std::uint64_t seed, const Records& records) {
    const NodeId self = run_.id(nodes.endpoint_of(n));
    const std::uint32_t wiped = nodes[n].disk.wiped();
    nodes[n].machine.emplace(factory.make(self, seed, wiped));
    run_.changed = run_.service_is_outdated = true;
    if (!nodes.is_copy(n)) show_start<P>(watch, run_.now, self, records, wiped);
  }

  // For each step, a driver calls apply() and verify(), carries out `effects`, and calls finish().
  // `clock` is the node's own time. Returns false after aborting the run.
  [[nodiscard, gnu::always_inline]] bool apply(std::uint32_t n, Machine& machine, Instant clock,
                                               const NodeEvent& event) {
    ++run_.steps;
    effects.clear();
    if constexpr (requires { watch.step_begins(run_.now); }) watch.step_begins(run_.now);
    try {
      machine.step(clock, event, effects);
    } catch (const CheckFailed& failed) {
      fail(nodes.endpoint_of(n), event, failed.what());
      return false;
    }
    return true;
  }

  // `message` is the number of the message that caused the step, or 0.
  [[gnu::always_inline]] void verify(std::uint32_t n, const Machine& machine, Instant clock,
                                     const NodeEvent& event, std::uint64_t message) {
    RunState& run = run_;
    if (run.options.digest) run.digest = with_step(run.digest, run.now, n, event, effects);
    if (run.options.digest_listener) report_digest(nodes.endpoint_of(n), event, effects);
    show_cause<P>(watch, n, message, clock);
    if (!nodes.is_copy(n)) watch.stepped(run.now, NodeId(n + 1), machine, event, effects);
    if (run.options.listener) trace_step(n, clock, event, message);
    if (run.observed && !nodes.is_copy(n)) observe(n, &event);
    if constexpr (provides::byzantine<P>) {
      if (run.engine) show_engine(n, event, message);
    }
  }

  [[gnu::always_inline]] void finish(std::uint32_t n) {
    RunState& run = run_;
    if (run.options.listener) run.end_trace();
    if constexpr (provides::byzantine<P>) {
      if (run.engine) run.engine->step_ends();
    }
    if constexpr (provides::ends_run<P>)
      run.stopped = watch.ends_run(run.agenda.size()) || run.stopped;
    if (run.observed || !watch.violations().empty()) collect_violations();
    if (!watch.take_change()) return;
    run.changed = true;
    if (!nodes.is_copy(n) && run.vacancies.note(run.now, n, leads(*nodes[n].machine)))
      run.service_is_outdated = true;
  }

  // As apply() and verify(), for a client.
  [[nodiscard, gnu::always_inline]] bool step_client(
      std::uint32_t endpoint, typename P::Client& client, const Event<ClientAlphabet>& event,
      std::uint64_t message, Effects<ClientAlphabet>& out, const Instant* own_clock = nullptr) {
    RunState& run = run_;
    ++run.steps;
    ++run.client_steps;
    out.clear();
    try {
      client.step(own_clock != nullptr ? *own_clock : run.now, event, out);
    } catch (const CheckFailed& failed) {
      fail(endpoint, event, failed.what());
      return false;
    }
    if constexpr (provides::delivered<P>) watch.delivered(message, endpoint);
    if constexpr (provides::client_stepped<P>) watch.client_stepped(run.now, run.id(endpoint), out);
    if (run.options.digest) run.digest = with_step(run.digest, run.now, endpoint, event, out);
    if (run.options.digest_listener) report_digest(endpoint, event, out);
    if (run.options.listener) {
      run.begin_trace(endpoint, message);
      describe(run.traced, event, out);
    }
    return true;
  }

  // Call this after watch.crashed(), once the state machine is gone.
  [[gnu::cold]] void finish_crash(std::uint32_t n) {
    (void)watch.take_change();
    run_.changed = run_.service_is_outdated = true;
    run_.vacancies.note(run_.now, n, false);
    if (run_.observed) observe(n, nullptr);
    if (!watch.violations().empty()) collect_violations();
  }

  void collect_violations() { run_.collect(watch.violations()); }

  void begin_trace(std::uint32_t n, const NodeEvent& event, std::uint64_t message,
                   const Effects<Alphabet>& out) {
    run_.begin_trace(nodes.endpoint_of(n), message);
    TracedStep& traced = run_.traced;
    describe(traced, event, out);
    traced.state = protocol.state_text(*nodes[n].machine);
    traced.second_copy = nodes.is_copy(n);
    // A second copy has no role, so that readers do not mistake it for the original.
    if (!traced.second_copy) return set_role(traced, protocol.role(*nodes[n].machine));
    traced.state = "second copy: " + traced.state;
  }

  [[gnu::cold]] void begin_trace_of_adversary(std::uint32_t n, std::string_view message) {
    run_.begin_trace(n, 0);
    TracedStep& traced = run_.traced;
    traced.event = traced.text = "adversary";
    traced.name = message;
    if (!nodes[n].machine) return;
    traced.state = protocol.state_text(*nodes[n].machine);
    set_role(traced, protocol.role(*nodes[n].machine));
  }

  [[nodiscard]] Cluster<Machine> cluster() const { return nodes.cluster(run_.channels.links()); }
  [[nodiscard]] std::vector<NodeView> views() const {
    std::vector<NodeView> all(run_.endpoints.nodes);
    for (std::uint32_t n = 0; n < run_.endpoints.nodes; ++n) {
      if (!nodes[n].machine) continue;
      const RoleView role = protocol.role(*nodes[n].machine);
      all[n] = {true, role.role, role.term, nodes[n].disk.busy()};
    }
    return all;
  }
  [[nodiscard]] Instance instance(std::uint32_t n) const {
    return {run_.id(nodes.endpoint_of(n)), nodes.is_copy(n)};
  }
  std::string field(std::uint32_t n, const std::string& name) const {
    if (!nodes[n].machine) return "down";
    const Machine& machine = *nodes[n].machine;
    if (name == "role") return std::string(protocol.role(machine).role);
    if (name == "term") return std::to_string(protocol.role(machine).term);
    if constexpr (provides::field<P>) {
      if (name != "commit") return protocol.field(machine, name);
    }
    check(name == "commit", "a protocol that lists further fields has P::field");
    return std::to_string(protocol.role(machine).commit);
  }

  P& protocol;
  MachineFactory<P> factory;
  Nodes<Machine> nodes;
  typename P::Watch watch;
  Effects<Alphabet> effects;  // of the latest step of a node

 private:
  [[gnu::flatten]] bool leads(const Machine& machine) const {
    return plays(protocol.role(machine).role, "leader");
  }

  [[gnu::cold]] void fail(std::uint32_t endpoint, const auto& event, const char* reason) {
    run_.abort_step(endpoint, reason, to_text(event));
  }

  [[gnu::noinline]] static void describe(TracedStep& step, const auto& event, const auto& out) {
    trace_event(step, event);
    for (const auto& effect : out) step.effects.push_back(to_text(effect));
  }

  [[gnu::noinline]] void trace_step(std::uint32_t n, [[maybe_unused]] Instant clock,
                                    const NodeEvent& event, std::uint64_t message) {
    begin_trace(n, event, message, effects);
    if constexpr (provides::take_news<P>) run_.traced.news = watch.take_news();
    if constexpr (provides::picture_facts<P>) {
      if (nodes.is_copy(n)) return;
      if (facts_.size() <= n) facts_.resize(n + 1);
      protocol.picture_facts(facts_[n], {*nodes[n].machine, event, effects, run_.now, clock});
      run_.traced.facts = facts_[n].take_changes();
    }
  }

  [[gnu::cold]] void report_digest(std::uint32_t endpoint, const auto& event, const auto& out) {
    run_.options.digest_listener(run_.digest.value(), [&] {
      TracedStep step;
      step.number = run_.steps;
      step.at = run_.now;
      step.node = run_.id(endpoint);
      describe(step, event, out);
      return step;
    });
  }

  // Informs triggers and assertions; a null event is a crash. This precedes the effects, so a fault
  // that the step triggers comes before the step's write ends.
  [[gnu::noinline]] void observe(std::uint32_t n, const NodeEvent* event) {
    using Message = typename Alphabet::Message;
    NodeChange change{.node = n};
    if (event != nullptr) {
      const RoleView view = protocol.role(*nodes[n].machine);
      change = {n, view.role, view.commit,
                std::holds_alternative<Started<typename Alphabet::Record>>(*event)};
      if (const auto* received = std::get_if<Received<Message>>(event))
        change.received = kind_of_message(received->message);
      for (const auto& effect : effects) {
        if (const auto* sent = std::get_if<Send<Message>>(&effect))
          change.sent.push_back(kind_of_message(sent->message));
      }
    }
    run_.faults.changed(change);
    run_.claims.changed(run_.now, change);
  }

  void show_engine(std::uint32_t n, const NodeEvent& event, std::uint64_t message) {
    using Codec = typename P::Byzantine;
    if (std::holds_alternative<Started<typename Alphabet::Record>>(event))
      run_.engine->started(instance(n));
    byzantine::StepSummary summary{instance(n), message, !effects.empty()};
    for (auto& effect : effects) {
      if (auto* send = std::get_if<Send<typename Alphabet::Message>>(&effect))
        summary.round = std::max(summary.round, sim::position_of(protocol, send->message).round);
      const auto* notify = std::get_if<Notify<typename Alphabet::Notice>>(&effect);
      if (notify != nullptr && run_.engine->checks_notice(traced_name(notify->notice)))
        run_.engine->noticed(instance(n), Codec::erase(notify->notice), run_.traced.news);
    }
    run_.engine->stepped(summary);
    if (!run_.engine->eavesdrops(instance(n).node)) return;
    if (const auto* received = std::get_if<Received<typename Alphabet::Message>>(&event))
      run_.engine->overhear(Codec::erase(received->message), false);
    if (const auto* asked = std::get_if<Requested<typename Alphabet::Request>>(&event))
      run_.engine->overhear(Codec::erase(asked->request), true);
  }

  RunState& run_;
  std::vector<Facts> facts_;  // by node
};

}  // namespace lockstep::sim
