// ReplayedCluster for a simulated protocol P (sim/world/simulated.hpp). This is the only part of a
// replay that is compiled for each protocol.
#pragma once

#include <memory>
#include <utility>
#include <vector>

#include "core/journal/describe.hpp"
#include "sim/scenario/scenario.hpp"
#include "sim/world/replayed_cluster.hpp"
#include "sim/world/step/protocol_calls.hpp"
#include "sim/world/traced_event.hpp"

namespace lockstep::sim {

template <class Alphabet>
void trace_replayed_effects(const Effects<Alphabet>& effects, TracedStep& step) {
  auto sent = step.sent.begin();
  for (const auto& effect : effects) {
    step.effects.push_back(to_text(effect));
    const auto* send = std::get_if<Send<typename Alphabet::Message>>(&effect);
    if (send != nullptr && sent != step.sent.end()) (sent++)->name = traced_name(send->message);
  }
}

// Steps and traces the state machines. A derived class constructs and checks them.
template <class P>
class ReplayedMachines : public ReplayedCluster {
 public:
  using Machine = typename P::Machine;
  using Alphabet = typename Machine::Alphabet;

  explicit ReplayedMachines(std::uint32_t nodes, P protocol = P())
      : protocol_(std::move(protocol)), machines_(nodes) {}

  bool decode(std::string_view event) override { return wire::decode_into(event, event_); }
  std::uint64_t step(NodeId node, Instant now) override {
    effects_.clear();
    machine(node)->step(now, event_, effects_);
    return journal::digest_of(effects_);
  }
  void trace_role(TracedStep& step) const final {
    set_role(step, protocol_.role(*machines_[step.node.value() - 1]));
  }
  void trace_input(TracedStep& step) const override { trace_event(step, event_); }
  void trace_output(TracedStep& step) const override {
    step.state = protocol_.state_text(*machines_[step.node.value() - 1]);
    trace_replayed_effects<Alphabet>(effects_, step);
  }

 protected:
  std::unique_ptr<Machine>& machine(NodeId node) { return machines_[node.value() - 1]; }
  [[nodiscard]] const auto* started() const {
    return std::get_if<Started<typename Alphabet::Record>>(&event_);
  }

  mutable P protocol_;
  std::vector<std::unique_ptr<Machine>> machines_;  // null while a node is down
  Event<Alphabet> event_;
  Effects<Alphabet> effects_;
};

template <class P>
class Replayed final : public ReplayedMachines<P> {
 public:
  using Machine = typename P::Machine;
  using Config = typename P::Config;

  // The scenario must outlive this object.
  explicit Replayed(const Scenario& scenario, P protocol = P())
      : ReplayedMachines<P>(scenario.nodes, std::move(protocol)), scenario_(scenario) {}
  ~Replayed() override { this->machines_.clear(); }  // they may refer to the configuration

  bool start(Instant at, const journal::Header& header) override {
    if (this->started() == nullptr) return false;
    this->machine(header.node)
        .reset(new Machine(factory_.make(header.node, header.seed, header.wiped)));
    if (this->checks())
      show_start<P>(watch_, at, header.node, this->started()->records, header.wiped);
    return true;
  }

  void stop(Instant at, NodeId node) override {
    if constexpr (provides::stopped<P>) {
      if (this->checks()) watch_.stopped(at, node, *this->machine(node));
    } else {
      if (this->checks()) watch_.crashed(at, node, *this->machine(node));
    }
    this->machine(node).reset();
  }
  std::vector<Violation> crash(Instant at, NodeId node) override {
    if (this->checks()) watch_.crashed(at, node, *this->machine(node));
    this->machine(node).reset();
    return std::exchange(watch_.violations(), {});
  }

  std::vector<Violation> check_step(const TracedStep& step, Instant now) override {
    const std::uint32_t n = step.node.value() - 1;
    show_cause<P>(watch_, n, step.message, now);
    watch_.stepped(step.at, step.node, *this->machines_[n], this->event_, this->effects_);
    if constexpr (provides::sent<P>) {
      for (const TracedSend& sent : step.sent) watch_.sent(sent.id, n);
    }
    return std::exchange(watch_.violations(), {});
  }

  bool starts_with_data(NodeId node) const override {
    const auto initial = this->protocol_.initial_records(scenario_);
    const std::size_t expected = initial.empty() ? 0 : initial[node.value() - 1].size();
    return this->started() != nullptr && this->started()->records.size() > expected;
  }

  std::vector<ReplayedCluster::Omission> omissions() const override {
    std::vector<ReplayedCluster::Omission> found;
    if constexpr (provides::idle_checks<P>) {
      for (const auto& sentence : watch_.idle_checks()) found.push_back({sentence, true});
    }
    return found;
  }

 private:
  const Scenario& scenario_;
  MachineFactory<P> factory_{scenario_, this->protocol_};
  typename P::Watch watch_ = factory_.make_watch();
};

}  // namespace lockstep::sim
