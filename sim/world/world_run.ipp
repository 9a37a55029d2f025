// World, part one: what is due is taken and done. Included by world.hpp.
#pragma once

#include "sim/world/world.hpp"

namespace lockstep::sim {

template <class P>
World<P>::World(const Scenario& scenario, Fabric& fabric, const RunOptions& options)
    : scenario_(scenario),
      options_(options),
      fabric_(fabric),
      endpoints_{scenario.nodes, P::has_clients ? scenario.workload.clients : 0},
      end_(Instant() + scenario.duration),
      config_(P::config(scenario)),
      nodes_(endpoints_),
      clients_(endpoints_.clients),
      channels_(scenario, fabric, agenda_,
                mix_seed(scenario.seed, static_cast<std::uint64_t>(Purpose::post))),
      disk_fault_random_(mix_seed(scenario.seed, static_cast<std::uint64_t>(Purpose::disk_faults))),
      treason_random_(mix_seed(scenario.seed, static_cast<std::uint64_t>(Purpose::treason))),
      disk_random_(mix_seed(scenario.seed, static_cast<std::uint64_t>(Purpose::disk))),
      faults_(scenario, endpoints_, *this, channels_.links(), channels_.bursts(), options.listener),
      load_(scenario, endpoints_,
            mix_seed(scenario.seed, static_cast<std::uint64_t>(Purpose::workload))),
      watch_(make_watch(scenario, config_)),
      operator_(static_cast<Console<Machine>&>(*this), scenario, config_) {}

template <class P>
Outcome World<P>::run() {
  if (real_) real_->attach(*this);
  auto found_on_disk = P::initial_records(scenario_);
  for (std::uint32_t n = 0; n < endpoints_.nodes; ++n) {
    if (!found_on_disk.empty()) nodes_[n].disk.preload(std::move(found_on_disk[n]));
    const auto& down = scenario_.down;
    if (std::find(down.begin(), down.end(), id(n)) == down.end()) plan(now_, Launches{n});
  }
  if constexpr (is_byzantine) start_engine();
  faults_.begin();
  operator_.begin();
  if constexpr (P::has_clients) start_load();
  if constexpr (requires { P::orders(config_); }) {
    for (const auto& order : P::orders(config_)) {
      const std::uint32_t n = endpoints_.index(order.node);
      plan(order.at, ForNode{n, n, 0,
                             NodeEvent(Requested<typename Alphabet::Request>{
                                 request_from(nobody_asked), order.request})});
    }
  }

  options_.director ? direct() : fabric_.run(*this);
  Outcome outcome;
  if (!real_ && !options_.director) outcome.messages = account_for_messages();
  if (look_) look_for_recovery();
  if (!stop_ && !recovered_long_ago()) now_ = end_;
  judge(outcome);
  return outcome;
}

template <class P>
template <class What>
void World<P>::plan(Instant at, What what) {
  const Slot slot = items_.take();
  fill<What>(slot, std::move(what));
  agenda_.add(at, slot);
}

template <class P>
[[gnu::always_inline]] inline bool World<P>::waits(std::uint32_t node) {
  return keep_slot_ = nodes_[node].pause.keeps(due_, agenda_);
}

template <class P>
void World<P>::leave_instant() {
  claims_.advances(agenda_.next().at);
  collect_violations();
  if (scenario_.ties == Ties::planned) return;
  // What the scenario itself does keeps the order of its file.
  break_ties(agenda_, scenario_.ties, ties_random_, [this](Slot slot) {
    const Item& item = items_[slot];
    if (const auto* for_node = std::get_if<ForNode>(&item)) return for_node->message != 0;
    return !std::holds_alternative<Fault>(item) && !std::holds_alternative<Scripted>(item);
  });
}

template <class P>
void World<P>::perform() {
  if (observed_ && agenda_.next().at > now_) leave_instant();
  due_ = agenda_.pop();
  if (look_ && due_.at > now_)
    look_for_recovery();  // once an instant, however many nodes changed in it
  now_ = due_.at;
  keep_slot_ = false;
  const Slot slot = due_.slot;
  Item& item = items_[slot];
  const auto handle =
      Overloaded{[&](ForNode& e) { deliver(e); }, [&](ForClient& e) { deliver(e); },
                 [&](NodeAlarm& e) { wake(e); }, [&](ClientAlarm& e) { wake(e); },
                 [&](SyncEnds& e) { sync_ends(e); }, [&](SyncClaimed& e) { sync_claimed(e); },
                 [&](Fault& e) {
                   const auto happens = std::move(e.happens);
                   happens();
                 },
                 [&](Launches& e) { launch(e.node); },
                 [&](Arrives&) {
                   begin(load_.arrives(now_));
                   if (const auto next = load_.next_arrival(now_)) plan(*next, Arrives{});
                 },
                 [&](Thinks& e) { begin(load_.thought(e.client, now_)); },
                 [&](Scripted& e) { begin(load_.scripted(e.line, now_)); },
                 [](std::monostate) { check(false, "a slot on the agenda holds something"); }};
  const auto handle_and_free = [&](auto& what) {
    handle(what);
    if (keep_slot_) return;
    std::destroy_at(&what);
    std::construct_at(&item, std::in_place_type<std::monostate>);
    items_.release(slot);
  };
  visit_inline(handle_and_free, item);
  if (scenario_.until.leader_stable_for) {
    const auto since = watch_.leader_since();
    if (since && now_ - *since >= *scenario_.until.leader_stable_for) stop_ = true;
  }
}

template <class P>
void World<P>::lose(std::uint32_t endpoint, std::uint64_t message, Channels::LossReason reason) {
  channels_.count_loss(reason);
  if (options_.listener) options_.listener(TracedDrop{now_, id(endpoint), message});
}

template <class P>
inline void World<P>::deliver(const ForNode& item) {
  // What the scenario itself asks of a node crosses no link.
  const Node& node = nodes_[item.node];
  const std::uint32_t to = nodes_.endpoint_of(item.node);
  if (channels_.comes_early(now_, item.from, to, item.message, due_.slot)) {
    keep_slot_ = true;
    return;
  }
  // What waited in a paused node has arrived, whatever was cut since.
  const bool cut = item.from != to && !node.pause.kept(due_) && channels_.is_cut(item.from, to);
  if (!node.machine || cut || (item.message <= old_messages_ && item.message != 0)) {
    if (item.message != 0)
      lose(to, item.message, cut ? &LostMessages::cut : &LostMessages::receiver_down);
    return;
  }
  if (waits(item.node)) return;
  if (node.disk.faults.full && finds_no_room(item)) return;
  if (real_) return deliver_real(item);
  if (item.message != 0) ++channels_.counts.delivered;
  step_node(item.node, item.event, item.message);
}

template <class P>
void World<P>::deliver(const ForClient& item) {
  const auto* message = std::get_if<Received<typename ClientAlphabet::Message>>(&item.event);
  const std::uint32_t endpoint = endpoints_.nodes + item.client;
  if (message != nullptr) {
    const std::uint32_t from = endpoints_.index(message->from);
    if (channels_.comes_early(now_, from, endpoint, item.message, due_.slot)) {
      keep_slot_ = true;
      return;
    }
    if (channels_.is_cut(from, endpoint)) {
      lose(endpoint, item.message, &LostMessages::cut);
      return;
    }
  }
  step_client(item.client, item.event, item.message);
}

template <class P>
const typename P::Config& World<P>::config_of(NodeId node) {
  const auto own = scenario_.servers.find(node);
  if (own == scenario_.servers.end() || own->second.config.empty()) return config_;
  if (!own_configs_.contains(node))
    own_configs_.emplace(node, P::config(*with_config(scenario_, own->second.config)));
  return own_configs_.at(node);
}

template <class P>
void World<P>::launch(std::uint32_t n) {
  Node& node = nodes_[n];
  if (node.machine) return;
  if (faults_.interrupts_start(n)) return;
  auto found = node.disk.recover();
  if constexpr (requires { P::flaw_in(found.records); }) {
    // On a disk that nothing happened to, a flaw is the machine's own doing, and it says so itself.
    if (found.flaw.empty() && (faults_.is(n, condition::altered_disk) || found.torn_tail))
      found.flaw = P::flaw_in(found.records);
  }
  if (!found.flaw.empty()) return refuse_start(n, found.flaw);
  if (found.torn_tail) witnesses_.insert("torn_tail");
  ++node.incarnation;
  node.clock.restart();
  faults_.started(n);
  const std::uint64_t seed = mix_seed(scenario_.seed, static_cast<std::uint64_t>(Purpose::machine),
                                      n + 1, node.incarnation.value());
  if (real_ && !start_real(n, seed, found.records)) return;
  const NodeId self = id(nodes_.endpoint_of(n));
  if constexpr (requires { P::make(self, scenario_, config_, seed, node.disk.wiped()); }) {
    node.machine.emplace(P::make(self, scenario_, config_of(self), seed, node.disk.wiped()));
    if (!nodes_.is_copy(n)) watch_.started(now_, self, found.records, node.disk.wiped());
  } else {
    node.machine.emplace(P::make(self, scenario_, config_of(self), seed));
    if (!nodes_.is_copy(n)) watch_.started(now_, self, found.records);
  }
  disk_contents_.started(n, found.records);
  step_node(n, Started<typename Alphabet::Record>{std::move(found.records)}, 0);
  if (nodes_[n].disk.faults.full) tell_room(n);
}

}  // namespace lockstep::sim
