// World: the nodes of one run with their disks, clocks and incarnations, the clients, the faults,
// the checks and the trace, for any protocol. It is instantiated once a protocol, in
// sim/protocols/<name>/protocol.cpp; docs/tutorials/add_a_protocol.md says what a protocol gives
// (P).
//
// It has parts with a state of their own: nodes (nodes.hpp) with their disks (disk.hpp), alarms and
// pauses; the network (channels.hpp); the load that clients make (load.hpp); faults
// (sim/world/faults/injector.hpp). The world lets what is due reach them, in order.
//
// One seed gives one run: every stream of chance is seeded from (seed, purpose, node, incarnation),
// things that are due at the same instant happen in the order they were planned (or that of
// ties.hpp), and the digest folds every (time, endpoint, event, effects).
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <set>
#include <variant>

#include "core/base/digest.hpp"
#include "core/base/machine.hpp"
#include "core/base/overloaded.hpp"
#include "core/base/visit.hpp"
#include "sim/check/history.hpp"
#include "sim/scenario/formats.hpp"
#include "sim/scenario/scenario.hpp"
#include "sim/world/alarms.hpp"
#include "sim/world/byzantine/engine.hpp"
#include "sim/world/channels.hpp"
#include "sim/world/console.hpp"
#include "sim/world/fabric/fabric.hpp"
#include "sim/world/faults/conditions.hpp"
#include "sim/world/faults/injector.hpp"
#include "sim/world/faults/targets.hpp"
#include "sim/world/load.hpp"
#include "sim/world/nodes.hpp"
#include "sim/world/outcome.hpp"
#include "sim/world/pool.hpp"
#include "sim/world/purpose.hpp"
#include "sim/world/real_nodes.hpp"
#include "sim/world/recovery.hpp"
#include "sim/world/replayed.hpp"
#include "sim/world/run_check.hpp"
#include "sim/world/simulated.hpp"
#include "sim/world/ties.hpp"
#include "sim/world/trace/step.hpp"
#include "sim/world/vacancies.hpp"

namespace lockstep::sim {

// How a protocol shows a node: in traces, to faults that hit a role.
struct RoleView {
  std::string_view role;
  std::uint64_t term = 0;    // term or epoch; 0 where there is none
  std::uint64_t commit = 0;  // commit index; 0 where there is none
};

// What a node's messages take from its disk on their way out, for a protocol that has such
// (DiskContents).
struct NoDiskContents {
  void started(std::uint32_t, const auto&) {}
  void persists(std::uint32_t, const auto&) {}
  void durable(std::uint32_t, RecordSeq) {}
  void fill(std::uint32_t, auto&) const {}
};
template <class P>
struct DiskContentsOf {
  using type = NoDiskContents;
};
template <class P>
requires requires { typename P::DiskContents; }
struct DiskContentsOf<P> {
  using type = typename P::DiskContents;
};

template <class P>
class World final : public Stepper,
                    private FaultableSimulation,
                    private StepChecker,
                    private Console<typename P::Machine> {
 public:
  using Machine = typename P::Machine;
  using Alphabet = typename Machine::Alphabet;
  using Client = typename P::Client;
  using ClientAlphabet = typename Client::Alphabet;

  [[gnu::cold]] World(const Scenario& scenario, Fabric& fabric, const RunOptions& options);
  Outcome run();

  [[nodiscard, gnu::always_inline]] bool finished() const override {
    return stop_ || recovered_long_ago() || agenda_.empty() || agenda_.next().at > end_;
  }
  [[nodiscard]] std::optional<Instant> awaits_flows_until() const override {
    return stop_ || recovered_long_ago() ? std::nullopt : std::optional(end_);
  }
  Agenda& agenda() override { return agenda_; }
  void perform() override;
  void perform_all() override {
    while (!finished()) perform();
  }

 private:
  using NodeEvent = Event<Alphabet>;
  using ClientEvent = Event<ClientAlphabet>;

  // What waits on the agenda.
  // (Constructors, since clang 14 makes no aggregates in place.)
  struct ForNode {
    ForNode(std::uint32_t to, std::uint32_t sender, std::uint64_t number, NodeEvent&& what)
        : node(to), from(sender), message(number), event(std::move(what)) {}
    template <class Make>
    ForNode(std::uint32_t to, std::uint32_t sender, std::uint64_t number, MadeInPlace<Make> what)
        : node(to),
          from(sender),
          message(number),
          event(std::in_place_type<decltype(what.make())>, what) {}
    std::uint32_t node;  // or the second copy of one
    std::uint32_t from;  // endpoint it comes from, whatever it says; the node itself: no link
    std::uint64_t message;
    NodeEvent event;
  };
  struct ForClient {
    ForClient(std::uint32_t to, std::uint64_t number, ClientEvent&& what)
        : client(to), message(number), event(std::move(what)) {}
    template <class Make>
    ForClient(std::uint32_t to, std::uint64_t number, MadeInPlace<Make> what)
        : client(to), message(number), event(std::in_place_type<decltype(what.make())>, what) {}
    std::uint32_t client;
    std::uint64_t message;
    ClientEvent event;
  };
  struct NodeAlarm {
    std::uint32_t node;
    typename Alphabet::Timer timer;
    Incarnation incarnation;
    Instant planned;
  };
  struct ClientAlarm {
    std::uint32_t client;
    typename ClientAlphabet::Timer timer;
    Instant planned;
  };
  struct SyncEnds {
    std::uint32_t node;
    Incarnation incarnation;
    RecordSeq upto;
  };
  struct SyncClaimed {  // by a disk that lies
    std::uint32_t node;
    Incarnation incarnation;
    RecordSeq upto;
  };
  struct Fault {  // it strikes, goes on or ends
    std::function<void()> happens;
  };
  struct Launches {
    std::uint32_t node;
  };
  struct Arrives {};
  struct Thinks {
    std::uint32_t client;
  };
  struct Scripted {
    std::size_t line;
  };
  using Item = std::variant<std::monostate, ForNode, ForClient, NodeAlarm, ClientAlarm, SyncEnds,
                            SyncClaimed, Fault, Launches, Arrives, Thinks, Scripted>;

  using Node = typename Nodes<Machine>::Node;
  struct ClientSeat {
    std::optional<Client> machine;
    Alarms<typename ClientAlphabet::Timer> alarms;
  };

  // A watch may want to know the configuration, too.
  static typename P::Watch make_watch(const Scenario& scenario, const typename P::Config& config) {
    if constexpr (std::constructible_from<typename P::Watch, const Scenario&,
                                          const typename P::Config&>) {
      return typename P::Watch(scenario, config);
    } else {
      return typename P::Watch(scenario);
    }
  }

  // world_run.ipp, world_steps.ipp, world_effects.ipp
  template <class What>
  void plan(Instant at, What what);
  // A free slot holds std::monostate, so filling it destroys nothing.
  template <class What, class... Arguments>
  [[gnu::always_inline]] What& fill(Slot slot, Arguments&&... arguments) {
    return *std::get_if<What>(std::construct_at(&items_[slot], std::in_place_type<What>,
                                                std::forward<Arguments>(arguments)...));
  }
  bool recovered_long_ago() const {
    const auto& long_ago = scenario_.until.recovered_for;
    const auto& recovered = recovery_.recovered;
    return long_ago && recovered && faults_.none_ahead() && now_ - *recovered >= *long_ago;
  }
  bool waits(std::uint32_t node);  // what is being performed, for a paused node
  [[gnu::cold]] void launch(std::uint32_t n);
  [[gnu::noinline]] void leave_instant();
  [[gnu::cold]] const typename P::Config& config_of(NodeId node);
  void step_node(std::uint32_t n, const NodeEvent& event, std::uint64_t message);
  [[gnu::noinline]] void trace_step(std::uint32_t n, const NodeEvent& event, std::uint64_t message);
  void begin_trace(std::uint32_t n, const NodeEvent& event, std::uint64_t message);
  [[gnu::noinline]] void observe(std::uint32_t n, const NodeEvent* event);  // null: it crashed
  void step_client(std::uint32_t c, const ClientEvent& event, std::uint64_t message);
  [[gnu::noinline]] void begin_client_trace(std::uint32_t endpoint, const ClientEvent& event,
                                            std::uint64_t message);
  template <class AnyEvent>
  [[gnu::cold]] void step_failed(std::uint32_t endpoint, const AnyEvent& event, const char* why);
  template <class AnyEvent, class AnyEffects>
  [[gnu::cold]] void report_digest(std::uint32_t endpoint, const AnyEvent& event,
                                   const AnyEffects& effects);
  void perform_node_effects(std::uint32_t n);
  void perform_client_effects(std::uint32_t c);
  void send(std::uint32_t n, NodeId as, std::uint32_t to, typename Alphabet::Message&& message);
  [[gnu::noinline]] void send_turned(std::uint32_t n, std::uint32_t to,
                                     typename Alphabet::Message&& message);
  [[gnu::noinline]] void send_among_copies(std::uint32_t n, NodeId as, std::uint32_t to,
                                           typename Alphabet::Message&& message);
  void send_to(std::uint32_t copy, std::uint32_t from, NodeId as, std::uint32_t to,
               typename Alphabet::Message&& message);
  void send_own(std::uint32_t n, std::uint32_t to, typename Alphabet::Message&& message);
  void ask(std::uint32_t c, std::uint32_t to, typename Alphabet::Request&& request);
  void answer(std::uint32_t n, RequestId id, typename Alphabet::Reply&& reply);
  void reply_to(std::uint32_t client, std::uint32_t from, typename Alphabet::Reply&& reply);
  template <class Message, class MakeItem>
  void transmit(std::uint32_t from, std::uint32_t to, Message&& message, MakeItem&& make);
  template <class Message, class MakeItem>
  [[gnu::noinline]] void transmit_in_detail(std::uint32_t from, std::uint32_t to, Message& message,
                                            std::string_view bytes, Channels::Fate& fate,
                                            MakeItem make);
  template <class Message>
  void decode_sent(std::string_view bytes, Message& message);
  template <class Message>
  [[gnu::cold]] bool damage(Message& message, std::uint64_t by);
  void note_sent([[maybe_unused]] std::uint64_t message, [[maybe_unused]] std::uint32_t from) {
    if constexpr (requires { watch_.sent(message, from); }) {
      if (!for_machine_) watch_.sent(message, from);
    }
  }
  void begin_sync(std::uint32_t n);
  void wake(const NodeAlarm& alarm);
  void wake(const ClientAlarm& alarm);
  void sync_ends(const SyncEnds& sync);
  void sync_claimed(const SyncClaimed& sync);
  [[gnu::noinline]] void collect_violations();
  [[gnu::cold]] void broke(Violation violation) override;
  void deliver(const ForNode& item);
  void deliver(const ForClient& item);
  void drop(std::uint32_t endpoint, std::uint64_t message) override {
    lose(endpoint, message, &LostMessages::receiver_down);
  }
  void lose(std::uint32_t endpoint, std::uint64_t message, Channels::LossReason reason);

  // world_faults.ipp: what faults do (sim/world/faults/faultable.hpp says what each means)
  Instant now() const override { return now_; }
  void at(Instant when, std::function<void()> what) override { plan(when, Fault{std::move(what)}); }
  [[gnu::cold]] void disturbed() override;
  [[gnu::cold]] std::vector<NodeView> views() const override;
  bool is_up(std::uint32_t n) const override { return nodes_[n].machine.has_value(); }
  [[gnu::cold]] bool crash(std::uint32_t n, bool torn) override;
  void restart(std::uint32_t n) override { plan(now_, Launches{n}); }
  void start(std::uint32_t n) override { launch(n); }
  void skip_start(std::uint32_t n) override { ++nodes_[n].incarnation; }
  void pause(std::uint32_t n) override {
    nodes_[n].pause.begin();
    if (real_) real_->set_paused(n, true);
  }
  void resume(std::uint32_t n) override {
    nodes_[n].pause.end(now_, agenda_);
    if (real_) real_->set_paused(n, false);
  }
  [[gnu::cold]] void order(std::uint32_t n, const std::string& verb) override;
  [[gnu::cold]] void measure(std::uint32_t n, const Measure& found) override;
  void slow_disk(std::uint32_t n, std::optional<Duration> latency) override {
    nodes_[n].disk.faults.latency = latency;
    if (real_) real_->slow_disk(n, latency);
  }
  [[gnu::cold]] void wipe(std::uint32_t n) override {
    nodes_[n].disk.wipe();
    if (real_) real_->wipe(n);
  }
  bool flip(std::uint32_t n) override { return nodes_[n].disk.flip(disk_fault_random_); }
  [[gnu::cold]] void stall_disk(std::uint32_t n, bool stalls) override;
  [[gnu::cold]] void fill_disk(std::uint32_t n, bool full) override;
  void misdirect(std::uint32_t n, bool misdirects) override {
    nodes_[n].disk.faults.misdirects = misdirects;
  }
  void fail_sync(std::uint32_t n, bool fails) override { nodes_[n].disk.faults.fails = fails; }
  void throttle(std::uint32_t n, std::uint64_t bandwidth) override {
    fabric_.throttle(n, bandwidth);
  }
  [[gnu::cold]] void change_clock(std::uint32_t n, Duration jump,
                                  std::optional<std::int32_t> ppm) override;
  [[gnu::cold]] void betray(std::uint32_t n, const std::vector<Treason>* does) override;
  [[gnu::cold]] void add_copy(std::uint32_t n, const EndpointSet& talks_to) override {
    corrupt(n);
    plan(now_, Launches{nodes_.add_copy(n, talks_to)});
  }
  [[gnu::cold]] void end_copy(std::uint32_t n) override { nodes_.end_copy(n); }
  std::optional<std::uint32_t> copy_of(std::uint32_t n) const override {
    return nodes_[n].copy == 0 ? std::nullopt : std::optional(nodes_[n].copy);
  }
  void links_changed(bool calm) override;
  [[gnu::cold]] void tell_room(std::uint32_t n);
  [[gnu::cold]] void refuse_start(std::uint32_t n, const std::string& flaw);
  bool finds_no_room(const ForNode& item);

  // world_byzantine.ipp
  static constexpr bool is_byzantine = requires { typename P::Byzantine; };
  bool intercepts() const { return engine_ && engine_->intercepts(); }
  Instance instance(std::uint32_t n) const {
    return {id(nodes_.endpoint_of(n)), nodes_.is_copy(n)};
  }
  void corrupt(std::uint32_t n) override;
  void start_engine();
  void show_engine(std::uint32_t n, const NodeEvent& event);
  template <class Message, class Post>
  void intercept(byzantine::Envelope envelope, Message message, const Post& post);
  template <class Post>
  void route(bool to_second_copy, const Post& post);
  void withhold(const char* reason);
  [[gnu::cold]] void trace_alteration(std::size_t first, const std::string& original,
                                      std::string altered, NodeId sender);

  // world_console.ipp: what an operator does
  using Records = std::vector<typename Alphabet::Record>;
  const Machine* machine(std::uint32_t n) const override {
    return nodes_[n].machine ? &*nodes_[n].machine : nullptr;
  }
  Instant clock(std::uint32_t n) const override { return NodeClock(nodes_[n].clock).tell(now_); }
  std::uint32_t wiped(std::uint32_t n) const override { return nodes_[n].disk.wiped(); }
  bool is_cut(std::uint32_t from, std::uint32_t to) const override {
    return channels_.is_cut(from, to);
  }
  void request(std::uint32_t n, typename Alphabet::Request asked) override;
  [[gnu::cold]] std::optional<Records> read_disk(std::uint32_t n) const override;
  [[gnu::cold]] void refound(std::uint32_t n, Records records) override;
  [[gnu::cold]] void stop_node(std::uint32_t n, bool wipes) override;
  [[gnu::cold]] void start_node(std::uint32_t n) override;
  [[gnu::cold]] void narrate(const char* witness, std::string text) override;

  // world_real.ipp: a run on real nodes
  Channels& channels() override { return channels_; }
  bool stopped() const override { return stop_; }
  [[gnu::cold]] void repeat(std::uint32_t n, std::string_view bytes,
                            std::uint64_t message) override;
  [[gnu::cold]] void abort(std::uint32_t n, std::string reason) override;
  [[gnu::cold]] bool decode_event(std::uint32_t n, std::string_view bytes, NodeEvent& event);
  [[gnu::cold]] bool start_real(std::uint32_t n, std::uint64_t seed, Records& records);
  [[gnu::cold]] void deliver_real(const ForNode& item);
  [[gnu::cold]] bool confirm_real_effects();
  [[gnu::cold]] void note_real_effects(std::uint32_t n);

  // world_directed.ipp: a run whose steps a Director chooses
  class Directed;
  [[gnu::cold]] void direct();

  // world_clients.ipp
  [[gnu::cold]] void start_load();
  void think(std::uint32_t c, Instant until);
  void begin(const Load::Asked& asked);
  void begin(std::uint32_t c, std::size_t operation);
  void answered(std::uint32_t c, RequestId id, const typename ClientAlphabet::Reply& reply);

  // world_outcome.ipp
  void look_for_recovery();
  void look_for_elections();
  [[gnu::cold]] void look_for_stragglers();
  std::string field(std::uint32_t n, const std::string& name) const;
  [[gnu::cold]] MessageAccount account_for_messages();
  [[gnu::cold]] void judge(Outcome& outcome);
  [[gnu::cold]] void add_figures(Outcome& outcome);

  [[gnu::flatten]] static bool leads(const Machine& machine) {
    return plays(P::role(machine).role, "leader");
  }
  NodeId id(std::uint32_t endpoint) const { return endpoints_.id(endpoint); }
  // A request's id says which client asked.
  static constexpr std::uint32_t nobody_asked = 0xFFFFFF;
  RequestId request_from(std::uint32_t client) {
    return RequestId((std::uint64_t{client} << 40) | ++next_request_);
  }
  static std::uint32_t client_of(RequestId id) {
    return static_cast<std::uint32_t>(id.value() >> 40);
  }

  const Scenario& scenario_;
  const RunOptions& options_;
  RealNodes* real_ = options_.real;  // null in a simulation
  Fabric& fabric_;
  const Endpoints endpoints_;
  Instant end_;
  const typename P::Config config_;
  std::map<NodeId, typename P::Config> own_configs_;
  Agenda agenda_;
  Pool<Item> items_;
  Nodes<Machine> nodes_;
  std::vector<ClientSeat> clients_;
  Channels channels_;
  Random disk_fault_random_;
  Random treason_random_;
  Random disk_random_;
  Random ties_random_{mix_seed(scenario_.seed, static_cast<std::uint64_t>(Purpose::ties))};
  FaultInjector faults_;
  Load load_;
  typename P::Watch watch_;
  typename DiskContentsOf<P>::type disk_contents_;
  typename OperatorOf<P>::type operator_;
  Digest digest_;
  Instant now_;
  bool stop_ = false;
  bool unsteady_ = false;            // told
  std::optional<Instant> quiet_at_;  // the first change after the bound of a steady scenario
  bool look_ = false;                // something changed in this instant that agreement depends on
  Agenda::Due due_;                  // what is being performed
  bool keep_slot_ = false;           // it was put aside, not done
  bool for_machine_ = false;         // what leaves is the driver's word, no event of a machine

  Effects<Alphabet> effects_;
  Effects<ClientAlphabet> client_effects_;
  std::string wire_;
  Bytes latest_bytes_;  // see wire::Reader
  std::vector<typename Adversary<typename Alphabet::Message>::Outgoing> turned_;
  typename Adversary<typename Alphabet::Message>::Done treasons_{};
  TracedStep traced_;  // of the step being performed, when somebody listens

  std::uint64_t next_request_ = 0;
  std::uint64_t next_message_ = 0;
  std::uint64_t old_messages_ = 0;  // up to this number they were meant for an earlier cluster
  std::uint64_t steps_ = 0;
  std::uint64_t client_steps_ = 0;
  std::uint64_t requests_ = 0;  // that clients sent, each attempt
  std::vector<Violation> violations_;
  std::set<std::string> witnesses_;
  Recovery recovery_;
  RunCheck claims_{scenario_,
                   [this](std::uint32_t n, const std::string& name) { return field(n, name); }};
  // Most scenarios ask for none of this, and do not pay for it.
  const bool observed_ =
      claims_.follows_steps() || !faults_.triggers().none() || scenario_.ties != Ties::planned;
  Vacancies vacancies_{endpoints_.nodes};
  std::unique_ptr<byzantine::Engine> engine_;
  const byzantine::Envelope* envelope_ = nullptr;  // of the message that is being intercepted
  Duration round_delay_;                           // of the next message that is transmitted
};

}  // namespace lockstep::sim

#include "sim/world/world_byzantine.ipp"
#include "sim/world/world_clients.ipp"
#include "sim/world/world_console.ipp"
#include "sim/world/world_effects.ipp"
#include "sim/world/world_faults.ipp"
#include "sim/world/world_outcome.ipp"
#include "sim/world/world_real.ipp"
#include "sim/world/world_run.ipp"
#include "sim/world/world_steps.ipp"
// After world_real.ipp, which it uses.
#include "sim/world/world_directed.ipp"

namespace lockstep::sim {

template <class P>
Outcome run_in_world(const Scenario& scenario, Fabric& fabric, const RunOptions& options) {
  if constexpr (is_simulated<P>()) {
    if (options.encoded != nullptr) {
      if constexpr (runs_on_real_nodes<P>)
        options.encoded->reset(new EncodedMachineOf<P>(scenario));
      return {};
    }
    if (options.replay != nullptr) {
      if constexpr (runs_on_real_nodes<P>) options.replay->reset(new Replayed<P>(scenario));
      return {};
    }
    return World<P>(scenario, fabric, options).run();
  } else {
    return {};  // the compiler has said what is missing
  }
}

}  // namespace lockstep::sim
