// The copies of state machines and checkers on which the exhaustive search works (directed.hpp).
#pragma once

#include <cstdint>
#include <memory>
#include <set>
#include <string>
#include <string_view>
#include <type_traits>
#include <variant>
#include <vector>

#include "sim/world/directed.hpp"
#include "sim/world/drivers/encoded_machine_of.hpp"
#include "sim/world/nodes.hpp"
#include "sim/world/step/protocol_calls.hpp"
#include "sim/world/traced_event.hpp"

namespace lockstep::sim {

template <class P>
struct FrozenMachineOf final : FrozenMachine {
  using Machine = typename P::Machine;
  using Contents = typename DiskContentsOf<P>::type;

  [[gnu::cold, gnu::noinline]] FrozenMachineOf(const Machine& original, const Contents& on_disk,
                                               std::uint32_t index, std::uint32_t times_wiped,
                                               P& run_protocol = stateless_protocol<P>())
      : machine(original),
        contents(on_disk),
        node(index),
        wiped(times_wiped),
        protocol(&run_protocol) {}
  static const FrozenMachineOf& of(const FrozenMachine& erased) {
    return static_cast<const FrozenMachineOf&>(erased);
  }

  [[gnu::cold]] std::unique_ptr<FrozenMachine> after(
      Instant now, std::string_view bytes, std::vector<EncodedEffect>& out) const override {
    std::unique_ptr<FrozenMachine> next(
        new FrozenMachineOf(machine, contents, node, wiped, *protocol));
    next->advance(now, bytes, out);
    return next;
  }
  [[gnu::cold, gnu::noinline]] void advance(Instant now, std::string_view bytes,
                                            std::vector<EncodedEffect>& out) override {
    effects.clear();
    check(wire::decode_into(bytes, event), "what was encoded is decoded");
    if (const auto* started = std::get_if<0>(&event)) contents.started(node, started->records);
    if (const auto* persisted = std::get_if<Persisted>(&event))
      contents.durable(node, persisted->upto);
    clock = now;
    machine.step(now, event, effects);
    for (auto& effect : effects) {
      EncodedMachineOf<P>::encode(effect, contents, node, out);
      // The usual text of a reply or notice abbreviates long values.
      if constexpr (provides::spell_out<P>) protocol->spell_out(effect, out.back());
    }
  }
  [[gnu::cold]] bool equals(const FrozenMachine& other) const override {
    return machine == of(other).machine;
  }
  [[gnu::cold]] void describe(TracedStep& step) const override {
    set_role(step, protocol->role(machine));
    step.state = protocol->state_text(machine);
  }
  RecordSeq released() const override {
    if constexpr (provides::released<P> && !provides::disk_contents<P>) return machine.released();
    return {};
  }
  void add_notices([[maybe_unused]] const byzantine::Engine& engine,
                   [[maybe_unused]] std::vector<hosted::Payload>& notices) const override {
    if constexpr (provides::byzantine<P>) {
      for (const auto& effect : effects) {
        const auto* notify = std::get_if<Notify<typename Machine::Alphabet::Notice>>(&effect);
        if (notify != nullptr && engine.checks_notice(traced_name(notify->notice)))
          notices.push_back(P::Byzantine::erase(notify->notice));
      }
    }
  }

  Machine machine;
  Contents contents;
  std::uint32_t node, wiped;
  Instant clock;
  Event<typename Machine::Alphabet> event;
  Effects<typename Machine::Alphabet> effects;
  P* protocol;
};

// `Held` is P::Watch or a reference to it. Only a watch with history() is ever copied.
template <class P, class Held>
class CheckerOf final : public Checker {
 public:
  explicit CheckerOf(std::conditional_t<std::is_reference_v<Held>, Held, const Held&> watch)
      : watch_(watch) {}

  CheckedRules rules() const override {
    if constexpr (!std::is_reference_v<Held>) return watch_.checked_rules();
    return {};
  }
  std::unique_ptr<Checker> copy() const override {
    return std::unique_ptr<Checker>(new CheckerOf(watch_));
  }
  std::string history() const override {
    if constexpr (!std::is_reference_v<Held>) return watch_.history();
    return {};
  }

  [[gnu::cold]] void stepped(Instant now, NodeId node, const FrozenMachine& erased) override {
    const auto& step = FrozenMachineOf<P>::of(erased);
    if (const auto* started = std::get_if<0>(&step.event))
      show_start<P>(watch_, now, node, started->records, step.wiped);
    if constexpr (requires { watch_.clock_tells(now); }) watch_.clock_tells(step.clock);
    watch_.stepped(now, node, step.machine, step.event, step.effects);
  }
  [[gnu::cold]] void crashed(Instant now, NodeId node, const FrozenMachine& erased) override {
    watch_.crashed(now, node, FrozenMachineOf<P>::of(erased).machine);
  }
  [[gnu::cold]] void finished(Instant now, const std::vector<const FrozenMachine*>& machines,
                              const std::vector<EndpointSet>& groups) override {
    const auto cluster = cluster_of(machines, groups);
    watch_.judge_quiet(now, cluster);
    watch_.finished(now, cluster);
  }
  [[gnu::cold]] void judge_liveness(Instant now, const std::vector<const FrozenMachine*>& machines,
                                    const std::vector<EndpointSet>& groups) override {
    const auto cluster = cluster_of(machines, groups);
    if constexpr (requires { watch_.judge_liveness(now, cluster); }) {
      watch_.judge_liveness(now, cluster);
    } else {
      watch_.judge_quiet(now, cluster);
    }
  }

  std::vector<Violation>& violations() override { return watch_.violations(); }
  void add_witnesses(std::set<std::string>& seen) const override { watch_.add_witnesses(seen); }
  void add_signs(PremiseSigns& signs) const override {
    if constexpr (provides::add_signs<P>) watch_.add_signs(signs);
  }
  RemoteChecks* remote_checks() override {
    if constexpr (requires { watch_.remote_checks(); }) return watch_.remote_checks();
    return nullptr;
  }

 private:
  static Cluster<typename P::Machine> cluster_of(const std::vector<const FrozenMachine*>& machines,
                                                 const std::vector<EndpointSet>& groups) {
    Cluster<typename P::Machine> cluster{{}, groups};
    for (const FrozenMachine* one : machines)
      cluster.machines.push_back(one ? &FrozenMachineOf<P>::of(*one).machine : nullptr);
    return cluster;
  }

  Held watch_;
};

}  // namespace lockstep::sim
