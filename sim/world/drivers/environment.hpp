// What surrounds the nodes, whichever driver runs them: the event loop, the clients, the faults
// (faults/faultable.hpp) and the operator (console.hpp).
#pragma once

#include <algorithm>
#include <concepts>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "core/base/visit.hpp"
#include "sim/world/connections.hpp"
#include "sim/world/console.hpp"
#include "sim/world/deletions.hpp"
#include "sim/world/drivers/event_queue.hpp"
#include "sim/world/drivers/lost_tail.hpp"
#include "sim/world/drivers/message_router.hpp"
#include "sim/world/drivers/node_timers.hpp"
#include "sim/world/drivers/runaway.hpp"
#include "sim/world/drivers/simulated_clients.hpp"
#include "sim/world/faults/conditions.hpp"
#include "sim/world/faults/processes.hpp"
#include "sim/world/processor/scheduler.hpp"
#include "sim/world/real_nodes.hpp"
#include "sim/world/step/checked_step.hpp"
#include "sim/world/step/cluster_checks.hpp"
#include "sim/world/step/run_state.hpp"
#include "sim/world/ties.hpp"

namespace lockstep::sim {

// How the environment starts and stops a driver's nodes.
template <class Records>
class NodeDriver {
 public:
  // `records` are on the simulated disk. Returns false after aborting the run.
  virtual bool start(std::uint32_t node, std::uint64_t seed, Records records) = 0;
  virtual bool crash(std::uint32_t node, bool torn) = 0;  // as Faultable::crash

 protected:
  ~NodeDriver() = default;
};

template <class P>
class Environment final : public FaultableSimulation, public Console<typename P::Machine> {
  using Machine = typename P::Machine;
  using Node = SimulatedNode<Machine>;
  using Records = typename CheckedStep<P>::Records;
  using Queue = EventQueue<P>;
  using Alphabet = typename Queue::Alphabet;
  using NodeEvent = typename Queue::NodeEvent;
  using ForNode = typename Queue::ForNode;
  using Callback = typename Queue::Callback;
  using NodeStart = typename Queue::NodeStart;

 public:
  [[gnu::cold]] Environment(const Scenario& scenario, Fabric& fabric, const RunOptions& options,
                            P& protocol = stateless_protocol<P>())
      : run(scenario, fabric, options, P::has_clients, *this,
            [this](std::uint32_t n, const std::string& name) { return step.field(n, name); }),
        step(run, protocol),
        operator_(static_cast<Console<Machine>&>(*this), scenario, step.factory.config()) {}

  // Call this before begin(). Another driver may take over later.
  void set_driver(NodeDriver<Records>& driver) { driver_ = &driver; }
  void set_fault_listener(FaultListener& listener) { listener_ = &listener; }

  // Schedules the first events.
  [[gnu::cold]] void begin() {
    auto found_on_disk = step.protocol.initial_records(run.scenario);
    for (std::uint32_t n = 0; n < run.endpoints.nodes; ++n) {
      if (!found_on_disk.empty()) step.nodes[n].disk.preload(std::move(found_on_disk[n]));
      const auto& down = run.scenario.down;
      if (std::find(down.begin(), down.end(), run.id(n)) == down.end())
        events.add(run.now, NodeStart{n});
    }
    if constexpr (provides::byzantine<P>) router.start_engine();
    run.faults.begin();
    if constexpr (can_use_connections<P>) run.connections = make_connections(run.scenario, *this);
    operator_.begin();
    if constexpr (P::has_clients) clients_.start();
    if constexpr (provides::orders<P>) {
      for (const auto& order : step.protocol.orders(step.factory.config())) {
        const std::uint32_t n = run.endpoints.index(order.node);
        events.add(order.at, ForNode{n, n, 0,
                                     NodeEvent(Requested<typename Alphabet::Request>{
                                         run.request_from(RunState::no_client), order.request})});
      }
    }
  }

  // Performs the next event. The events of a running node go to driver.handle().
  [[gnu::always_inline]] void perform(auto& driver) {
    if (run.observed && run.agenda.next().at > run.now) leave_instant();
    events.current = run.agenda.pop();
    runaway_.event(events.current, run.now);
    // Recovery is checked once per instant, however many nodes have changed.
    if (run.changed && events.current.at > run.now) checks.check_recovery();
    run.now = events.current.at;
    events.deferred = false;
    const Slot slot = events.current.slot;
    auto& item = events.items[slot];
    const auto handle_and_free = [&](auto& what) {
      this->dispatch(what, driver);
      if (events.deferred) return;
      std::destroy_at(&what);
      std::construct_at(&item, std::in_place_type<std::monostate>);
      events.items.release(slot);
    };
    visit_inline(handle_and_free, item);
    if (run.scenario.until.leader_stable_for) {
      const auto since = step.watch.leader_since();
      if (since && run.now - *since >= *run.scenario.until.leader_stable_for &&
          (!provides::service<P> || run.timeline.has_leader() || *since == run.now))
        run.stopped = true;
    }
  }

  void answer(std::uint32_t n, RequestId id, typename Alphabet::Reply&& reply) {
    const std::uint32_t client = RunState::client_of(id);
    if (client == RunState::no_client) return operator_.hears(n, reply);
    router.send_reply(n, id, std::move(reply));
  }

  // The part of a crash that all drivers share. Returns whether the simulated disk lost records.
  [[gnu::cold]] bool take_down(std::uint32_t n, bool torn) {
    Node& node = step.nodes[n];
    if (run.connections) run.connections->crashed(n);
    step.watch.crashed(run.now, run.id(n), *node.machine);
    const bool lost = node.crash(torn, run.disk_fault_random);
    if (processors) processors->crash(n);
    for (const Slot slot : node.pause.end_with_crash()) discard(n, slot);
    for (const auto [to, slot] : run.channels.drop_unsent(n)) {
      if (const auto message = events.message_in(slot)) {
        run.channels.withdraw(run.now, n, to, message);
        run.lose(to, message, &LostMessages::cut);
      }
      events.free(slot);
    }
    run.disk_meters.crashed(n, run.now);
    step.finish_crash(n);
    return lost;
  }

  // Drops an event that waited at a node which has crashed.
  [[gnu::cold]] void discard(std::uint32_t n, Slot slot) {
    if (const auto message = events.message_in(slot))
      run.lose(step.nodes.endpoint_of(n), message, &LostMessages::receiver_down);
    events.free(slot);
  }

  Instant now() const override { return run.now; }
  void at(Instant when, std::function<void()> what) override {
    events.add(when, Callback{std::move(what)});
  }
  Instant clock(std::uint32_t n) const override {
    return NodeClock(step.nodes[n].clock).tell(run.now);
  }
  [[gnu::cold]] std::optional<Records> read_disk(std::uint32_t n) const override {
    listener_->refuse("reading a node's disk");
    auto copy = step.nodes[n].disk;
    (void)copy.crash();
    auto found = copy.recover();
    if (!found.flaw.empty()) return std::nullopt;
    return std::move(found.records);
  }

  RunState run;
  CheckedStep<P> step;
  ClusterChecks<P> checks{run, step};
  Queue events{run.agenda};
  MessageRouter<P> router{run, events, step};
  std::unique_ptr<ProcessorScheduler> processors;  // null if computing is free

 private:
  template <class What>
  [[gnu::always_inline]] void dispatch(What& what, [[maybe_unused]] auto& driver) {
    if constexpr (std::same_as<What, ForNode>) {
      if (arrives(what)) driver.handle(what);
    } else if constexpr (std::same_as<What, Callback>) {
      std::exchange(what.call, nullptr)();
    } else if constexpr (std::same_as<What, NodeStart>) {
      start(what.node);
    } else if constexpr (requires { clients_.handle(what); }) {
      clients_.handle(what);
    } else if constexpr (requires { driver.handle(what); }) {
      driver.handle(what);
    } else {
      check(false, "every scheduled event has a handler");
    }
  }

  [[gnu::noinline]] void leave_instant() {
    run.claims.advances(run.agenda.next().at);
    step.collect_violations();
    if (run.scenario.ties == Ties::planned) return;
    // The scenario's own actions keep the order of the file.
    break_ties(run.agenda, run.scenario.ties, ties_random_, [this](Slot slot) {
      const auto& item = events.items[slot];
      if (const auto* for_node = std::get_if<ForNode>(&item)) return for_node->message != 0;
      return !std::holds_alternative<Callback>(item) &&
             !std::holds_alternative<typename Queue::Scripted>(item);
    });
  }

  // Returns false if the event is lost, refused or has to wait.
  [[gnu::always_inline]] bool arrives(const ForNode& item) {
    Node& node = step.nodes[item.node];
    const std::uint32_t to = step.nodes.endpoint_of(item.node);
    if (run.channels.comes_early(run.now, item.from, to, item.message, events.current.slot)) {
      events.deferred = true;
      return false;
    }
    // A message that waited at a paused node has already crossed the link.
    const bool cut =
        item.from != to && !node.pause.kept(events.current) && run.channels.is_cut(item.from, to);
    const std::uint64_t obsolete = std::max(run.last_obsolete_message, node.last_obsolete_message);
    if (!node.machine || cut || (item.message <= obsolete && item.message != 0)) {
      if (item.message != 0)
        run.lose(to, item.message, cut ? &LostMessages::cut : &LostMessages::receiver_down);
      return false;
    }
    if (events.waits_for(node.pause)) return false;
    if (!is_admitted(item, to)) {
      if (item.message != 0) run.lose(to, item.message, &LostMessages::cut);
      return false;
    }
    if constexpr (provides::needs_room<P>)
      return !node.disk.faults.full || !rejects_for_full_disk(item);
    return true;
  }

  [[gnu::always_inline]] bool is_admitted([[maybe_unused]] const ForNode& item,
                                          [[maybe_unused]] std::uint32_t to) {
    if constexpr (can_use_connections<P>) {
      const auto* asked = std::get_if<Requested<hosted::Payload>>(&item.event);
      if (run.connections && !run.connections->admits(item.from, to, item.message, asked))
        return false;
    }
    if constexpr (provides::admits<P>)
      return step.watch.admits(item.from, to, item.message, item.event);
    return true;
  }

  [[gnu::noinline]] bool rejects_for_full_disk(const ForNode& item) {
    using Request = typename Alphabet::Request;
    if (const auto* got = std::get_if<Received<typename Alphabet::Message>>(&item.event)) {
      if (!step.protocol.needs_room(got->message)) return false;
      run.lose(item.node, item.message, &LostMessages::disk_full);
    } else if (const auto* asked = std::get_if<Requested<Request>>(&item.event)) {
      auto reply = step.protocol.busy(asked->request);
      if (!reply) return false;
      if (item.message != 0) ++run.channels.counts.refused;
      if (run.options.listener) step.begin_trace(item.node, item.event, item.message, {});
      router.set_from_machine(false);
      answer(item.node, asked->id, std::move(*reply));
      router.set_from_machine(true);
      if (run.options.listener) run.end_trace();
    } else {
      return false;
    }
    run.witnesses.insert("disk_full");
    return true;
  }

  // A sample replaces the node's previous one, so it has all metrics, whichever has changed.
  [[gnu::cold]] void sample(std::uint32_t n) {
    Vitals vitals = measured_[n];
    vitals.disk_full = provides::hears_full_disk<P> && step.nodes[n].disk.faults.full;
    events.add(run.now, ForNode{n, n, 0, NodeEvent(Sampled{vitals})});
  }
  void report_disk_space(std::uint32_t n) {
    if (provides::hears_full_disk<P>) sample(n);
  }

  // The operations of faults.
  [[gnu::cold]] void start(std::uint32_t n) override {
    Node& node = step.nodes[n];
    if (node.machine) return;
    if (run.faults.interrupts_start(n)) return;
    auto found = deletes_whole_segments(run.scenario)
                     ? node.disk.recover()
                     : node.disk.recover(Random(
                           run.seed_for(Purpose::deletions, n + 1, node.incarnation.value())));
    if constexpr (provides::flaw_in<P>) {
      // A flaw on an undamaged disk is a bug, which the state machine must report.
      if (found.flaw.empty() && (run.faults.is(n, condition::altered_disk) || found.torn_tail))
        found.flaw = step.protocol.flaw_in(found.records);
    }
    if (!found.flaw.empty()) return run.refuse_start(step.nodes.endpoint_of(n), found.flaw);
    if (found.torn_tail) run.witnesses.insert("torn_tail");
    ++node.incarnation;
    node.clock.restart();
    measured_.erase(n);
    run.faults.started(n);
    if (run.connections && !step.nodes.is_copy(n)) run.connections->started(n);
    const std::uint64_t seed = run.seed_for(Purpose::machine, n + 1, node.incarnation.value());
    if (driver_->start(n, seed, std::move(found.records)) && step.nodes[n].disk.faults.full)
      report_disk_space(n);
  }

  [[gnu::cold]] bool crash(std::uint32_t n, bool torn) override {
    if (!step.nodes.is_copy(n)) return driver_->crash(n, torn);
    if (processors) processors->crash(n);
    return step.nodes[n].crash(torn, run.disk_fault_random);
  }

  bool is_up(std::uint32_t n) const override { return step.nodes[n].machine.has_value(); }
  void restart(std::uint32_t n) override { events.add(run.now, NodeStart{n}); }
  void skip_start(std::uint32_t n) override { ++step.nodes[n].incarnation; }
  void pause(std::uint32_t n) override {
    step.nodes[n].pause.begin();
    if (processors) processors->set_paused(n, true);
    listener_->set_paused(n, true);
  }
  void resume(std::uint32_t n) override {
    step.nodes[n].pause.end(run.now, run.agenda);
    if (processors) processors->set_paused(n, false);
    listener_->set_paused(n, false);
  }
  void slow_processor(std::uint32_t n, Ratio speed) override {
    check(processors != nullptr, "only a scenario with processors slows one");
    processors->slow_down(n, speed);
  }
  void slow_disk(std::uint32_t n, std::optional<Duration> latency) override {
    step.nodes[n].disk.faults.latency = latency;
    listener_->slow_disk(n, latency);
  }
  [[gnu::cold]] void wipe(std::uint32_t n) override {
    step.nodes[n].disk.wipe();
    listener_->wipe(n);
  }
  bool flip(std::uint32_t n) override { return step.nodes[n].disk.flip(run.disk_fault_random); }
  [[gnu::cold]] bool flip_last(std::uint32_t n) override {
    return step.nodes[n].disk.flip_last(run.disk_fault_random);
  }
  [[gnu::cold]] LostTail lose_tail(std::uint32_t n, const DiskFault& fault) override {
    return lose_tail_of(n, fault, run, step,
                        [this](std::uint32_t one) { return read_disk(one).value_or(Records()); });
  }
  void misdirect(std::uint32_t n, bool misdirects) override {
    step.nodes[n].disk.faults.misdirects = misdirects;
  }
  void fail_sync(std::uint32_t n, bool fails) override { step.nodes[n].disk.faults.fails = fails; }
  void throttle(std::uint32_t n, std::uint64_t bandwidth) override {
    run.channels.throttle(n, bandwidth);
  }
  [[gnu::cold]] void add_copy(std::uint32_t n, const EndpointSet& talks_to) override {
    corrupt(n);
    events.add(run.now, NodeStart{step.nodes.add_copy(n, talks_to)});
    if (processors) processors->add_copy(n);
  }
  [[gnu::cold]] void end_copy(std::uint32_t n) override {
    if (processors) processors->crash(step.nodes[n].copy);
    step.nodes.end_copy(n);
  }
  std::optional<std::uint32_t> copy_of(std::uint32_t n) const override {
    return step.nodes[n].copy == 0 ? std::nullopt : std::optional(step.nodes[n].copy);
  }

  [[gnu::cold]] std::vector<NodeView> views() const override { return step.views(); }

  [[gnu::cold]] void disturbed() override {
    run.claims.disturbed(run.now, run.recovery);
    if (run.scenario.expect.claims.recovers_each_within) step.collect_violations();
    run.recovery.disturbed(run.now, run.scenario.final_phase);
    run.quiet_checks = {};
    run.changed = run.service_is_outdated = true;
    if constexpr (provides::disturbed<P>) step.watch.disturbed();
    if (run.connections) run.connections->links_change();
  }

  [[gnu::cold]] void order(std::uint32_t n, const std::string& verb) override {
    if (operator_.takes(step.nodes.endpoint_of(n), verb)) return;
    std::optional<typename Alphabet::Request> asked = step.protocol.tell(verb);
    check(asked.has_value(), "the protocol knows its verbs");
    request(n, *std::move(asked));
    if (run.engine && !step.nodes.is_copy(n)) run.engine->requested(run.id(n), verb);
  }

  [[gnu::cold]] void measure(std::uint32_t n, const Measure& found) override {
    measured_[n].cpu_permille = permille(found.cpu);
    measured_[n].memory_permille = permille(found.memory);
    sample(n);
  }

  [[gnu::cold]] void stall_disk(std::uint32_t n, bool stalls) override {
    DiskFaults& faults = step.nodes[n].disk.faults;
    faults.stalls = stalls;
    listener_->stall_disk(n, stalls);
    if (stalls || !faults.waits) return;
    events.add(run.now, typename Queue::SyncEnds{n, step.nodes[n].incarnation,
                                                 *std::exchange(faults.waits, std::nullopt)});
  }

  [[gnu::cold]] void fill_disk(std::uint32_t n, bool full) override {
    step.nodes[n].disk.faults.full = full;
    report_disk_space(n);
  }

  // State machines and timers use the node's clock. Everything else uses the time of the run.
  [[gnu::cold]] void change_clock(std::uint32_t n, Duration jump,
                                  std::optional<std::int32_t> ppm) override {
    Node& node = step.nodes[n];
    if (jump != Duration(0)) node.clock.jump(run.now, jump);
    if (ppm) node.clock.drift(run.now, *ppm);
    listener_->change_clock(n, jump, ppm);
    reschedule_timers(node, n, run.now, events);
  }
  [[gnu::cold]] std::optional<Duration> fire_timer(std::uint32_t n, std::string_view name,
                                                   Duration longest_jump) override {
    return fire_timer_early(step.nodes[n], n, run.now, events, name, longest_jump);
  }

  [[gnu::cold]] void betray(std::uint32_t n, const std::vector<Treason>* does) override {
    step.nodes[n].adversary.reset();
    checks.note_traitor(n, does);
    if (does != nullptr) corrupt(n);
    if (run.engine && run.engine->betray(run.id(n), does)) return;
    if (does != nullptr) step.nodes[n].adversary.emplace(run.id(n), *does);
  }

  [[gnu::cold]] void links_changed(bool calm) override {
    if (calm) run.channels.calm();
    run.channels.release(run.now);
    listener_->network_changed(calm);
  }

  [[gnu::cold]] void corrupt(std::uint32_t n) override {
    if constexpr (provides::corrupted<P>) step.watch.corrupted(run.id(n));
    if (run.engine) run.engine->corrupt(run.id(n));
  }

  // The operations of an operator.
  const Machine* machine(std::uint32_t n) const override {
    return step.nodes[n].machine ? &*step.nodes[n].machine : nullptr;
  }
  std::uint32_t wiped(std::uint32_t n) const override { return step.nodes[n].disk.wiped(); }
  bool is_cut(std::uint32_t from, std::uint32_t to) const override {
    return run.channels.is_cut(from, to);
  }
  void broke(Violation violation) override { run.report(std::move(violation)); }

  void request(std::uint32_t n, typename Alphabet::Request asked) override {
    using Asked = Requested<typename Alphabet::Request>;
    events.add(run.now,
               ForNode{n, step.nodes.endpoint_of(n), 0,
                       NodeEvent(Asked{run.request_from(RunState::no_client), std::move(asked)})});
  }

  [[gnu::cold]] void refound(std::uint32_t n, Records records) override {
    listener_->refuse("restoring a cluster");
    EndpointSet all;
    for (std::uint32_t each = 0; each < run.endpoints.nodes; ++each) all.push_back(each);
    EndpointSet starting = sim::crash(run.faults, all);
    for (const std::uint32_t each : all) wipe(each);
    run.last_obsolete_message = run.last_message;
    if constexpr (provides::refounded<P>) step.watch.refounded(run.id(n), records);
    step.nodes[n].disk.preload(std::move(records));
    if (std::count(starting.begin(), starting.end(), n) == 0) starting.push_back(n);
    run.faults.tell("restart", "restarted " + run.faults.names({starting}), starting);
    for (const std::uint32_t each : starting) restart(each);
  }

  [[gnu::cold]] void stop_node(std::uint32_t n, bool wipes) override {
    sim::crash(run.faults, {n});
    if (!wipes) return;
    wipe(n);
    run.faults.tell("wipe", "emptied the disk of " + run.faults.names({{n}}), {n});
  }

  [[gnu::cold]] void start_node(std::uint32_t n) override {
    if (is_up(n)) return;
    run.faults.tell("restart", "restarted " + run.faults.names({{n}}), {n});
    restart(n);
  }

  [[gnu::cold]] void narrate(const char* witness, std::string text) override {
    if (witness != nullptr) run.witnesses.insert(witness);
    run.faults.tell("tell", std::move(text), {});
  }

  RunawayCheck runaway_{run.scenario, run.agenda};
  SimulatedClients<P> clients_{run, events, step, router, runaway_};
  Random ties_random_{run.seed_for(Purpose::ties)};
  std::map<std::uint32_t, Vitals> measured_;  // by node, since its latest start
  NodeDriver<Records>* driver_ = nullptr;
  FaultListener no_listener_;
  FaultListener* listener_ = &no_listener_;
  typename OperatorOf<P>::type operator_;
};

}  // namespace lockstep::sim
