// The driver for the exhaustive search (directed.hpp). A Director simulates the start of the run,
// copies its state, and may then have a schedule of steps repeated and checked.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

#include "sim/world/directed.hpp"
#include "sim/world/drivers/environment.hpp"
#include "sim/world/drivers/following_driver.hpp"
#include "sim/world/drivers/frozen_machine_of.hpp"
#include "sim/world/drivers/simulated_driver.hpp"

namespace lockstep::sim {

template <class P>
class DirectedDriver final : public DirectedWorld {
  using Alphabet = typename EventQueue<P>::Alphabet;
  using NodeEvent = typename EventQueue<P>::NodeEvent;
  using ForNode = typename EventQueue<P>::ForNode;

 public:
  DirectedDriver(Environment<P>& env, SimulatedDriver<P>& simulation)
      : env_(env), simulation_(simulation), follower_(env) {}

  Stepper& stepper() override { return simulation_; }
  StepChecker& steps() override { return follower_; }
  FaultableSimulation& faults() override { return env_; }
  byzantine::Engine* engine() override { return env_.run.engine.get(); }
  void report(Violation violation) override { env_.run.report(std::move(violation)); }

  [[gnu::cold]] void snapshot(std::uint32_t n, NodeSnapshot& into) override {
    using Kind = EncodedEffect::Kind;
    const auto& node = env_.step.nodes[n];
    // Read the configuration now, because make() may be called on another thread.
    env_.step.factory.config_of(env_.run.id(n));
    into.clock = env_.clock(n);
    into.incarnation = node.incarnation.value();
    into.wiped = node.disk.wiped();
    into.issued = node.disk.issued();
    if (node.machine) into.machine = freeze(*node.machine, n, into.wiped);
    node.alarms.each([&](const typename Alphabet::Timer& timer, TimerEpoch epoch, Instant at) {
      EncodedEffect& added = EncodedMachineOf<P>::add(Kind::set_timer, timer, into.timers);
      added.epoch = epoch;
      added.at = at;
    });
    for (const auto& record : node.disk.unsynced())
      EncodedMachineOf<P>::add(Kind::persist, record, into.unsynced);
    const auto durable = env_.read_disk(n);
    into.damaged = !durable;
    if (!durable) return;
    if constexpr (provides::released<P> && !provides::disk_contents<P>) {
      auto disk = node.disk;
      (void)disk.crash();
      (void)disk.recover();
      into.deletable = disk.deletable();
    }
    for (const auto& record : *durable)
      EncodedMachineOf<P>::add(Kind::persist, record, into.durable);
  }

  [[gnu::cold]] std::vector<PendingEvent> messages() override {
    std::vector<PendingEvent> pending;
    for (const Slot slot : env_.events.items.held()) {
      const auto* item = std::get_if<ForNode>(&env_.events.items[slot]);
      if (item == nullptr || item->message <= env_.run.last_obsolete_message) continue;
      pending.push_back({item->from, item->node, item->message, {}});
      wire::encode(item->event, pending.back().event);
    }
    return pending;
  }

  [[gnu::cold]] std::unique_ptr<Checker> checker() override {
    using Watch = typename P::Watch;
    if constexpr (provides::checker<P>) {
      return env_.step.protocol.checker(env_.step.watch);
    } else if constexpr (provides::checked_rules<P>) {
      return std::unique_ptr<Checker>(new CheckerOf<P, Watch>(env_.step.watch));
    } else {
      return std::unique_ptr<Checker>(new CheckerOf<P, Watch&>(env_.step.watch));
    }
  }
  const std::vector<Violation>& violations() const override { return env_.run.violations; }

  [[gnu::cold]] std::unique_ptr<FrozenMachine> make(NodeId node, std::uint64_t seed,
                                                    std::uint32_t wiped) override {
    return freeze(env_.step.factory.make(node, seed, wiped), node.value() - 1, wiped);
  }

  [[gnu::cold]] std::string request(std::uint32_t number, std::string_view verb) const override {
    const auto asked = [&]() -> std::optional<typename Alphabet::Request> {
      if (!verb.empty()) return env_.step.protocol.tell(std::string(verb));
      if constexpr (provides::proposal<P>) return env_.step.protocol.proposal(number);
      return std::nullopt;
    };
    std::string bytes;
    const RequestId id = RunState::request_id(RunState::no_client, env_.run.last_request + number);
    if (auto found = asked())
      wire::encode(NodeEvent(Requested<typename Alphabet::Request>{id, *std::move(found)}), bytes);
    return bytes;
  }

  [[gnu::cold]] bool describe(std::string_view bytes, TracedStep& step) const override {
    NodeEvent event;
    if (!wire::decode_into(bytes, event)) return false;
    trace_event(step, event);
    return true;
  }

  void hand_over(RealNodes& nodes) override { follower_.follow(nodes); }
  void set_time(Instant now) override { env_.run.now = now; }
  [[gnu::cold]] void finish() override {
    const auto cluster = env_.step.cluster();
    env_.step.watch.judge_quiet(env_.run.now, cluster);
    env_.step.watch.finished(env_.run.now, cluster);
  }

  [[gnu::cold]] std::vector<std::string> warnings() const override {
    if constexpr (provides::protocol_warnings<P>) return env_.step.protocol.protocol_warnings();
    return {};
  }

 private:
  std::unique_ptr<FrozenMachine> freeze(const typename P::Machine& machine, std::uint32_t n,
                                        std::uint32_t wiped) const {
    return std::unique_ptr<FrozenMachine>(
        new FrozenMachineOf<P>(machine, simulation_.disk_contents(), n, wiped, env_.step.protocol));
  }

  Environment<P>& env_;
  SimulatedDriver<P>& simulation_;
  FollowingDriver<P> follower_;
};

}  // namespace lockstep::sim
