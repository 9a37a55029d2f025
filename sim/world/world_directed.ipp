// The interfaces of directed.hpp for a protocol P. This is the only part of the exhaustive search
// that is compiled for each protocol. Included by world.hpp.
#pragma once

#include "sim/world/directed.hpp"
#include "sim/world/world.hpp"

namespace lockstep::sim {

template <class P>
struct FrozenMachineOf final : FrozenMachine {
  using Machine = typename P::Machine;
  using Contents = typename DiskContentsOf<P>::type;

  [[gnu::cold, gnu::noinline]] FrozenMachineOf(const Machine& original, const Contents& on_disk,
                                               std::uint32_t index, std::uint32_t times_wiped)
      : machine(original), contents(on_disk), node(index), wiped(times_wiped) {}
  static const FrozenMachineOf& of(const FrozenMachine& erased) {
    return static_cast<const FrozenMachineOf&>(erased);
  }

  [[gnu::cold]] std::unique_ptr<FrozenMachine> after(
      Instant now, std::string_view bytes, std::vector<EncodedEffect>& out) const override {
    auto* const next = new FrozenMachineOf(machine, contents, node, wiped);
    std::unique_ptr<FrozenMachine> owner(next);
    check(wire::decode_into(bytes, next->event), "what was encoded is decoded");
    if (const auto* started = std::get_if<0>(&next->event))
      next->contents.started(node, started->records);
    if (const auto* persisted = std::get_if<Persisted>(&next->event))
      next->contents.durable(node, persisted->upto);
    next->clock = now;
    next->machine.step(now, next->event, next->effects);
    for (auto& effect : next->effects) {
      EncodedMachineOf<P>::encode(effect, next->contents, node, out);
      // The usual text of a reply or notice abbreviates long values.
      if constexpr (requires { P::spell_out(effect, out.back()); })
        P::spell_out(effect, out.back());
    }
    return owner;
  }
  [[gnu::cold]] bool equals(const FrozenMachine& other) const override {
    return machine == of(other).machine;
  }
  [[gnu::cold]] void describe(TracedStep& step) const override {
    const RoleView view = P::role(machine);
    step.role = view.role;
    step.term = view.term;
    step.commit = view.commit;
    step.state = P::state_text(machine);
  }
  void add_notices([[maybe_unused]] const byzantine::Engine& engine,
                   [[maybe_unused]] std::vector<hosted::Payload>& notices) const override {
    if constexpr (requires { typename P::Byzantine; }) {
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
    if (const auto* started = std::get_if<0>(&step.event)) {
      if constexpr (requires { watch_.started(now, node, started->records, step.wiped); }) {
        watch_.started(now, node, started->records, step.wiped);
      } else {
        watch_.started(now, node, started->records);
      }
    }
    if constexpr (requires { watch_.clock_tells(now); }) watch_.clock_tells(step.clock);
    watch_.stepped(now, node, step.machine, step.event, step.effects);
  }
  [[gnu::cold]] void crashed(Instant now, NodeId node, const FrozenMachine& erased) override {
    watch_.crashed(now, node, FrozenMachineOf<P>::of(erased).machine);
  }
  [[gnu::cold]] void finished(Instant now, const std::vector<const FrozenMachine*>& machines,
                              const std::vector<EndpointSet>& groups) override {
    Cluster<typename P::Machine> cluster{{}, groups};
    for (const FrozenMachine* one : machines)
      cluster.machines.push_back(one ? &FrozenMachineOf<P>::of(*one).machine : nullptr);
    watch_.judge_quiet(now, cluster);
    watch_.finished(now, cluster);
  }

  std::vector<Violation>& violations() override { return watch_.violations(); }
  void add_witnesses(std::set<std::string>& seen) const override { watch_.add_witnesses(seen); }

 private:
  Held watch_;
};

template <class P>
class World<P>::Directed final : public DirectedWorld {
 public:
  explicit Directed(World& world) : world_(world) {}

  Stepper& stepper() override { return world_; }
  StepChecker& steps() override { return world_; }
  FaultableSimulation& faults() override { return world_; }
  byzantine::Engine* engine() override { return world_.engine_.get(); }
  void report(Violation violation) override { world_.broke(std::move(violation)); }

  [[gnu::cold]] void snapshot(std::uint32_t n, NodeSnapshot& into) override {
    using Kind = EncodedEffect::Kind;
    const Node& node = world_.nodes_[n];
    world_.config_of(world_.id(n));  // read now, because make() may be called on another thread
    into.clock = world_.clock(n);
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
    const auto durable = world_.read_disk(n);
    into.damaged = !durable;
    if (!durable) return;
    for (const auto& record : *durable)
      EncodedMachineOf<P>::add(Kind::persist, record, into.durable);
  }

  [[gnu::cold]] std::vector<PendingEvent> messages() override {
    std::vector<PendingEvent> pending;
    for (const Slot slot : world_.items_.held()) {
      const auto* item = std::get_if<ForNode>(&world_.items_[slot]);
      if (item == nullptr || item->message <= world_.old_messages_) continue;
      pending.push_back({item->from, item->node, item->message, {}});
      wire::encode(item->event, pending.back().event);
    }
    return pending;
  }

  [[gnu::cold]] std::unique_ptr<Checker> checker() override {
    using Watch = typename P::Watch;
    if constexpr (requires { P::checker(world_.watch_); }) {
      return P::checker(world_.watch_);
    } else if constexpr (requires(CheckedRules(Watch::*own)() const) {
                           { &Watch::checked_rules } -> std::same_as<decltype(own)>;
                         }) {  // an inherited history would lack what the derived watch remembers
      return std::unique_ptr<Checker>(new CheckerOf<P, Watch>(world_.watch_));
    } else {
      return std::unique_ptr<Checker>(new CheckerOf<P, Watch&>(world_.watch_));
    }
  }
  const std::vector<Violation>& violations() const override { return world_.violations_; }

  [[gnu::cold]] std::unique_ptr<FrozenMachine> make(NodeId node, std::uint64_t seed,
                                                    std::uint32_t wiped) override {
    const auto& config = world_.config_of(node);
    if constexpr (requires { P::make(node, world_.scenario_, config, seed, wiped); }) {
      return freeze(P::make(node, world_.scenario_, config, seed, wiped), node.value() - 1, wiped);
    } else {
      return freeze(P::make(node, world_.scenario_, config, seed), node.value() - 1, wiped);
    }
  }

  [[gnu::cold]] std::string request(std::uint32_t number, std::string_view verb) const override {
    const auto asked = [&]() -> std::optional<typename Alphabet::Request> {
      if (!verb.empty()) return P::tell(std::string(verb));
      if constexpr (requires { P::proposal(number); }) return P::proposal(number);
      return std::nullopt;
    };
    std::string bytes;
    const RequestId id((std::uint64_t{nobody_asked} << 40) | (world_.next_request_ + number));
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

  void hand_over(RealNodes& nodes) override { world_.real_ = &nodes; }
  void set_time(Instant now) override { world_.now_ = now; }
  [[gnu::cold]] void finish() override {
    const auto cluster = world_.nodes_.cluster(world_.channels_.links());
    world_.watch_.judge_quiet(world_.now_, cluster);
    world_.watch_.finished(world_.now_, cluster);
  }

 private:
  std::unique_ptr<FrozenMachine> freeze(const Machine& machine, std::uint32_t n,
                                        std::uint32_t wiped) const {
    return std::unique_ptr<FrozenMachine>(
        new FrozenMachineOf<P>(machine, world_.disk_contents_, n, wiped));
  }

  World& world_;
};

template <class P>
void World<P>::direct() {
  if constexpr (runs_on_real_nodes<P> && std::copy_constructible<decltype(disk_contents_)>) {
    Directed directed(*this);
    options_.director->direct(directed);
  }
  stop_ = true;
}

}  // namespace lockstep::sim
