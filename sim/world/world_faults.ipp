// World, part four: what faults can do to nodes and links; when and to whom is decided in
// sim/world/faults. Included by world.hpp.
#pragma once

#include "sim/world/world.hpp"

namespace lockstep::sim {

template <class P>
std::vector<NodeView> World<P>::views() const {
  std::vector<NodeView> views;
  for (std::uint32_t n = 0; n < endpoints_.nodes; ++n) {
    const Node& node = nodes_[n];
    views.push_back({});
    if (!node.machine) continue;
    const RoleView role = P::role(*node.machine);
    views.back() = {true, role.role, role.term, node.disk.busy()};
  }
  return views;
}

template <class P>
void World<P>::disturbed() {
  claims_.disturbed(now_, recovery_);
  if (scenario_.expect.claims.recovers_each_within) collect_violations();
  recovery_.disturbed(now_);
  look_ = true;
  if constexpr (requires { watch_.disturbed(); }) watch_.disturbed();
}

template <class P>
bool World<P>::crash(std::uint32_t n, bool torn) {
  Node& node = nodes_[n];
  if (nodes_.is_copy(n)) return node.crash(torn, disk_fault_random_);
  const bool really_lost = real_ && real_->crash(n);
  watch_.crashed(now_, id(n), *node.machine);
  const bool lost = node.crash(torn && !real_, disk_fault_random_) || really_lost;
  for (const Slot slot : node.pause.end_with_crash()) {
    const auto* message = std::get_if<ForNode>(&items_[slot]);
    if (message != nullptr && message->message != 0) drop(n, message->message);
    items_[slot].template emplace<std::monostate>();
    items_.release(slot);
  }
  look_ = watch_.take_change() || look_;
  vacancies_.note(now_, n, false);
  if (observed_) observe(n, nullptr);
  if (!watch_.violations().empty()) collect_violations();
  return lost;
}

template <class P>
void World<P>::order(std::uint32_t n, const std::string& verb) {
  if (operator_.takes(nodes_.endpoint_of(n), verb)) return;
  std::optional<typename Alphabet::Request> asked = P::tell(verb);
  check(asked.has_value(), "the protocol knows its verbs");
  request(n, *std::move(asked));
  if (engine_ && !nodes_.is_copy(n)) engine_->requested(id(n), verb);
}

template <class P>
void World<P>::measure(std::uint32_t n, const Measure& found) {
  Vitals vitals;
  vitals.cpu_permille = permille(found.cpu);
  vitals.memory_permille = permille(found.memory);
  plan(now_, ForNode{n, n, 0, NodeEvent(Sampled{vitals})});
}

template <class P>
void World<P>::stall_disk(std::uint32_t n, bool stalls) {
  DiskFaults& faults = nodes_[n].disk.faults;
  faults.stalls = stalls;
  if (real_) real_->stall_disk(n, stalls);
  if (stalls || !faults.waits) return;
  plan(now_, SyncEnds{n, nodes_[n].incarnation, *std::exchange(faults.waits, std::nullopt)});
}

template <class P>
void World<P>::fill_disk(std::uint32_t n, bool full) {
  nodes_[n].disk.faults.full = full;
  tell_room(n);
}

// To a protocol that asks for it: whether the disk is full.
template <class P>
void World<P>::tell_room(std::uint32_t n) {
  if constexpr (requires { P::hears_full_disk; }) {
    Vitals vitals;
    vitals.disk_full = nodes_[n].disk.faults.full;
    plan(now_, ForNode{n, n, 0, NodeEvent(Sampled{vitals})});
  }
}

template <class P>
void World<P>::refuse_start(std::uint32_t n, const std::string& flaw) {
  witnesses_.insert("start_refused");
  const EndpointSet who{nodes_.endpoint_of(n)};
  faults_.tell("refused", faults_.names({who}) + " refuses to start: " + flaw, who);
}

// Of a node whose disk is full: whether this is turned away. What a protocol says of that, it says
// with the functions busy and needs_room of P; without them its machine meets no full disk.
template <class P>
bool World<P>::finds_no_room(const ForNode& item) {
  if constexpr (requires(const typename Alphabet::Message& m) { P::needs_room(m); }) {
    using Request = typename Alphabet::Request;
    if (const auto* got = std::get_if<Received<typename Alphabet::Message>>(&item.event)) {
      if (!P::needs_room(got->message)) return false;
      lose(item.node, item.message, &LostMessages::disk_full);
    } else if (const auto* asked = std::get_if<Requested<Request>>(&item.event)) {
      auto reply = P::busy(asked->request);
      if (!reply) return false;
      if (item.message != 0) ++channels_.counts.refused;
      if (options_.listener) begin_trace(item.node, item.event, item.message);
      for_machine_ = true;
      answer(item.node, asked->id, std::move(*reply));
      for_machine_ = false;
      if (options_.listener) options_.listener(std::move(traced_));
    } else {
      return false;
    }
    witnesses_.insert("disk_full");
    return true;
  } else {
    return false;
  }
}

// Machines and their alarms go by their node's clock; all else, and what traces and checks call the
// time, is the world's.
template <class P>
void World<P>::change_clock(std::uint32_t n, Duration jump, std::optional<std::int32_t> ppm) {
  Node& node = nodes_[n];
  if (jump != Duration(0)) node.clock.jump(now_, jump);
  if (ppm) node.clock.drift(now_, *ppm);
  if (real_) real_->change_clock(n, jump, ppm);
  node.alarms.move([&](Instant at) { return node.clock.when(at, now_); },
                   [&](typename Alphabet::Timer timer, Instant due) {
                     plan(due, NodeAlarm{n, timer, node.incarnation, due});
                   });
}

template <class P>
void World<P>::betray(std::uint32_t n, const std::vector<Treason>* does) {
  nodes_[n].adversary.reset();
  if (does != nullptr) corrupt(n);
  if (engine_ && engine_->betray(id(n), does)) return;
  if (does != nullptr) nodes_[n].adversary.emplace(id(n), *does);
}

template <class P>
void World<P>::links_changed(bool calm) {
  if (calm) channels_.calm();
  channels_.release(now_);
  if (real_) real_->network_changed(calm);
}

}  // namespace lockstep::sim
