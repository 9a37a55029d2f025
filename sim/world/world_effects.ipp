// World, part three: what machines ask for is done: messages, timers, disks. Included by world.hpp.
#pragma once

#include "core/wire/codec.hpp"
#include "sim/world/traced_event.hpp"
#include "sim/world/world.hpp"

namespace lockstep::sim {

// One byte of its encoding is changed. False when nobody would take that for a message.
template <class P>
template <class Message>
bool World<P>::damage(Message& message, std::uint64_t by) {
  ++channels_.counts.damaged;
  wire_.clear();
  wire::encode(message, wire_);
  if (wire_.empty()) return false;
  char& byte = wire_[by % wire_.size()];
  byte = static_cast<char>(byte ^ static_cast<char>(1 + (by >> 32) % 255));
  if (!wire::decode_into(std::string_view(wire_), message)) return false;
  if constexpr (requires { P::well_formed(message); }) return P::well_formed(message);
  return true;
}

template <class P>
template <class Message>
void World<P>::decode_sent(std::string_view bytes, Message& message) {
  wire::Reader reader(bytes, latest_bytes_);
  if constexpr (requires { P::shares_memory(message); }) {
    if (P::shares_memory(message)) {
      Message decoded;
      reader.get(decoded);
      return check(reader.complete() && decoded == message, "what was encoded is decoded");
    }
  }
  reader.get(message);
  check(reader.complete(), "what was encoded is decoded");
}

// `make(slot, content, number)` fills the slot with the message that `content()` returns, and
// returns a reference to that message.
template <class P>
template <class Message, class MakeItem>
[[gnu::always_inline]] inline void World<P>::transmit(std::uint32_t from, std::uint32_t to,
                                                      Message&& message, MakeItem&& make) {
  check(to < endpoints_.size(), "a message goes to an endpoint of the scenario");
  ++channels_.counts.sent;
  const bool round_trip = scenario_.network.wire;
  wire::Writer writer(wire_);
  std::string_view bytes;
  if (round_trip || channels_.measures_bytes()) {
    wire_.clear();
    writer.put(message);
    bytes = writer.take();
    channels_.counts.bytes += bytes.size();
  }
  Channels::Fate fate =
      channels_.dispatch(now_, from, to, channels_.measures_bytes() ? bytes.size() : 0);
  if constexpr (is_byzantine) {
    const Duration delay = std::exchange(round_delay_, {});
    const auto hold = [&](Channels::Copy& copy) {
      copy = {copy.arrives + delay, copy.late + delay};
    };
    hold(fate.copy);
    if (fate.duplicate) hold(*fate.duplicate);
  }
  if (!fate.is_ordinary() || options_.listener)
    return transmit_in_detail(from, to, message, bytes, fate, make);
  const std::uint64_t number = ++next_message_;
  channels_.leaves(from, to, number);
  note_sent(number, from);
  // Decoding replaces all of a variant, so the original need not be moved.
  const auto content = [&] {
    if constexpr (Variant<Message> && !requires { P::shares_memory(message); }) {
      if (round_trip) return Message(first_alternative());
    }
    return Message(std::move(message));
  };
  const Slot slot = items_.take();
  Message& arriving = make(slot, content, number);
  if (round_trip) decode_sent(bytes, arriving);
  agenda_.add(fate.copy.arrives, slot);
}

// For a message that is traced, lost, damaged, duplicated, held back or sent as a flow.
template <class P>
template <class Message, class MakeItem>
void World<P>::transmit_in_detail(std::uint32_t from, std::uint32_t to, Message& message,
                                  std::string_view bytes, Channels::Fate& fate, MakeItem make) {
  const std::uint64_t number = ++next_message_;
  const std::string_view name = options_.listener ? traced_name(message) : std::string_view();
  if (fate.lost == "corrupt") ++channels_.counts.damaged;
  if (fate.damage != 0 && !damage(message, fate.damage)) fate.lost = "corrupt";
  const auto trace_copy = [&](std::uint64_t copy, const std::optional<Instant>& arrives) {
    if (options_.listener) {
      traced_.sent.push_back({copy, id(to), std::string(name), arrives, std::string(fate.lost)});
    }
  };
  const auto arrival = [&](const Channels::Copy& copy) {
    return fate.lost.empty() && !fate.flow && !fate.clogged ? std::optional(copy.arrives)
                                                            : std::nullopt;
  };
  const auto carry = [&](Message&& what, std::uint64_t copy, const Channels::Copy& way) {
    note_sent(copy, from);
    const Slot slot = items_.take();
    const auto content = [&] { return std::move(what); };
    make(slot, content, copy);
    channels_.carry(now_, from, to, bytes.size(), fate, way, slot);
  };
  trace_copy(number, arrival(fate.copy));
  if (!fate.lost.empty()) return channels_.count_loss(now_, fate);
  if (scenario_.network.wire && fate.damage == 0) decode_sent(bytes, message);
  channels_.leaves(from, to, number);
  if (fate.duplicate) {
    ++channels_.counts.doubled;
    const std::uint64_t copy = ++next_message_;
    channels_.leaves(from, to, copy);
    trace_copy(copy, arrival(*fate.duplicate));
    carry(Message(message), copy, *fate.duplicate);
  }
  carry(std::move(message), number, fate.copy);
}

template <class P>
void World<P>::perform_node_effects(std::uint32_t n) {
  using Message = typename Alphabet::Message;
  if (real_) return note_real_effects(n);
  Node& node = nodes_[n];
  for (auto& effect : effects_) {
    visit_inline(
        Overloaded{[&](Send<Message>& send) {
                     const std::uint32_t to = send.to.value() - 1;
                     disk_contents_.fill(n, send.message);
                     send_own(n, to, std::move(send.message));
                   },
                   [&](SetTimer<typename Alphabet::Timer>& set) {
                     const Instant at = node.clock.plain() ? std::max(set.at, now_)
                                                           : node.clock.when(set.at, now_);
                     if (const auto queue = node.alarms.set(set.timer, set.epoch, at, set.at)) {
                       plan(*queue, NodeAlarm{n, set.timer, node.incarnation, *queue});
                     }
                   },
                   [&](CancelTimer<typename Alphabet::Timer>& cancel) {
                     node.alarms.cancel(cancel.timer);
                   },
                   [&](Persist<typename Alphabet::Record>& persist) {
                     disk_contents_.persists(n, persist.records);
                     if (node.disk.write(std::move(persist.records))) begin_sync(n);
                     if (scenario_.disk.lies)
                       plan(now_, SyncClaimed{n, node.incarnation, node.disk.issued()});
                   },
                   [&](Answer<typename Alphabet::Reply>& answer) {
                     this->answer(n, answer.id, std::move(answer.reply));
                   },
                   [](Notify<typename Alphabet::Notice>&) {}},
        effect);
  }
  if constexpr (requires { node.machine->released(); }) {
    if (node.machine) node.disk.release(node.machine->released());
  } else if constexpr (requires { node.machine->obsolete(); }) {
    if (node.machine) node.disk.release_oldest(node.machine->obsolete());
  }
  if constexpr (requires { P::released_records_kept; })
    node.disk.free_released(P::released_records_kept);
}

template <class P>
inline void World<P>::send_own(std::uint32_t n, std::uint32_t to,
                               typename Alphabet::Message&& message) {
  const auto post = [&](NodeId as, typename Alphabet::Message&& what) {
    if (nodes_[n].adversary) return send_turned(n, to, std::move(what));
    send(n, as, to, std::move(what));
  };
  if constexpr (is_byzantine) {
    if (intercepts()) {
      byzantine::Position position = P::Byzantine::position(message);
      return intercept({instance(n), id(to), {}, std::move(position)}, std::move(message), post);
    }
  }
  post(id(nodes_.endpoint_of(n)), std::move(message));
}

template <class P>
[[gnu::always_inline]] inline void World<P>::send(std::uint32_t n, NodeId as, std::uint32_t to,
                                                  typename Alphabet::Message&& message) {
  if (channels_.bursts().wants_kinds()) [[unlikely]]
    channels_.bursts().next_is(kind_of_message(message));
  if (nodes_.have_copies()) return send_among_copies(n, as, to, std::move(message));
  route(false, [&] { send_to(to, n, as, to, std::move(message)); });
}

template <class P>
void World<P>::send_among_copies(std::uint32_t n, NodeId as, std::uint32_t to,
                                 typename Alphabet::Message&& message) {
  const std::uint32_t from = nodes_.endpoint_of(n), second = nodes_[to].copy;
  if (!nodes_.talk(n, to)) return;
  if (second != 0 && nodes_.talk(second, from))
    route(true, [&] { send_to(second, from, as, to, typename Alphabet::Message(message)); });
  if (second == 0 || nodes_.talk(to, from))
    route(false, [&] { send_to(to, from, as, to, std::move(message)); });
}

template <class P>
void World<P>::send_to(std::uint32_t copy, std::uint32_t from, NodeId as, std::uint32_t to,
                       typename Alphabet::Message&& message) {
  using Arrival = Received<typename Alphabet::Message>;
  transmit(from, to, std::move(message), [=, this](Slot slot, auto& content, auto number) -> auto& {
    const MadeInPlace event([&] { return Arrival{as, content()}; });
    ForNode& item = this->template fill<ForNode>(slot, copy, from, number, event);
    return std::get_if<Arrival>(&item.event)->message;
  });
}

template <class P>
void World<P>::send_turned(std::uint32_t n, std::uint32_t to,
                           typename Alphabet::Message&& message) {
  const std::string original = options_.listener ? to_text(message) : "";
  nodes_[n].adversary->turn(id(to), std::move(message), treason_random_, turned_, treasons_);
  for (auto& [as, turned] : turned_) {
    const std::size_t first = traced_.sent.size();
    const std::string altered = options_.listener ? to_text(turned) : "";
    send(n, as, to, std::move(turned));
    if (altered != original || as != id(n)) trace_alteration(first, original, altered, as);
  }
}

template <class P>
void World<P>::ask(std::uint32_t c, std::uint32_t to, typename Alphabet::Request&& request) {
  using Request = typename Alphabet::Request;
  const std::uint32_t from = endpoints_.nodes + c;
  const RequestId number = request_from(c);
  const auto ask_of = [&](std::uint32_t copy, Request&& what) {
    transmit(from, to, std::move(what), [&](Slot slot, auto& content, auto message) -> auto& {
      const MadeInPlace event([&] { return Requested<Request>{number, content()}; });
      ForNode& item = this->template fill<ForNode>(slot, copy, from, message, event);
      return std::get_if<Requested<Request>>(&item.event)->request;
    });
  };
  const std::uint32_t second = nodes_[to].copy;
  const auto post = [&] {
    if (second != 0 && nodes_.talk(second, from))
      route(true, [&] { ask_of(second, Request(request)); });
    if (second == 0 || nodes_.talk(to, from)) route(false, [&] { ask_of(to, std::move(request)); });
  };
  if (!is_byzantine || !intercepts()) return post();
  const byzantine::Envelope envelope{{id(from)}, id(to), std::string(traced_name(request))};
  envelope_ = &envelope;
  post();
  envelope_ = nullptr;
}

template <class P>
void World<P>::answer(std::uint32_t n, RequestId request, typename Alphabet::Reply&& reply) {
  if (client_of(request) == nobody_asked) return operator_.hears(n, reply);
  const std::uint32_t client = client_of(request);
  if (!P::has_clients || !nodes_.talk(n, endpoints_.nodes + client)) return;
  if constexpr (is_byzantine && P::has_clients) {
    if (intercepts()) {
      return intercept({instance(n), id(endpoints_.nodes + client), {}}, std::move(reply),
                       [&](NodeId as, typename Alphabet::Reply&& what) {
                         route(false, [&] { reply_to(client, as.value() - 1, std::move(what)); });
                       });
    }
  }
  reply_to(client, nodes_.endpoint_of(n), std::move(reply));
}

template <class P>
void World<P>::reply_to(std::uint32_t client, std::uint32_t from,
                        typename Alphabet::Reply&& reply) {
  if constexpr (P::has_clients) {
    using ClientMessage = typename ClientAlphabet::Message;
    const auto for_client = [&] {
      if constexpr (std::constructible_from<ClientMessage, typename Alphabet::Reply>) {
        return ClientMessage(std::move(reply));
      } else {
        return P::for_client(std::move(reply));
      }
    };
    const NodeId sender = id(from);
    const auto make = [&](Slot slot, auto& content, auto number) -> auto& {
      const MadeInPlace event([&] { return Received<ClientMessage>{sender, content()}; });
      ForClient& item = this->template fill<ForClient>(slot, client, number, event);
      return std::get_if<Received<ClientMessage>>(&item.event)->message;
    };
    transmit(from, endpoints_.nodes + client, for_client(), make);
  }
}

template <class P>
void World<P>::perform_client_effects(std::uint32_t c) {
  using Message = typename ClientAlphabet::Message;
  ClientSeat& seat = clients_[c];
  // An answer may lead to the next operation, and so to another step of this client: that one comes
  // later.
  for (auto& effect : client_effects_) {
    std::visit(Overloaded{[&](Send<Message>& send) {
                            if constexpr (P::has_clients) {
                              ++requests_;
                              ask(c, send.to.value() - 1, P::as_request(std::move(send.message)));
                            }
                          },
                          [&](SetTimer<typename ClientAlphabet::Timer>& set) {
                            const Instant at = std::max(set.at, now_);
                            if (const auto queue = seat.alarms.set(set.timer, set.epoch, at)) {
                              plan(*queue, ClientAlarm{c, set.timer, *queue});
                            }
                          },
                          [&](CancelTimer<typename ClientAlphabet::Timer>& cancel) {
                            seat.alarms.cancel(cancel.timer);
                          },
                          [&](Answer<typename ClientAlphabet::Reply>& answer) {
                            if constexpr (P::has_clients) answered(c, answer.id, answer.reply);
                          },
                          [](auto&) {}},
               effect);
  }
  if (options_.listener) options_.listener(std::move(traced_));
}

template <class P>
void World<P>::begin_sync(std::uint32_t n) {
  Node& node = nodes_[n];
  const auto own = scenario_.servers.find(id(nodes_.endpoint_of(n)));
  const bool differs = own != scenario_.servers.end() && own->second.disk;
  const Latency& usual = differs ? *own->second.disk : scenario_.disk.latency;
  const Duration latency = node.disk.faults.latency
                               ? *node.disk.faults.latency
                               : draw_latency(usual, disk_random_);
  const std::uint64_t bandwidth = scenario_.disk.bandwidth;
  const Duration writing =
      bandwidth == 0 ? Duration() : transmission_time(node.disk.bytes_in_sync(), bandwidth);
  plan(now_ + latency + writing, SyncEnds{n, node.incarnation, node.disk.issued()});
}

template <class P>
void World<P>::sync_ends(const SyncEnds& sync) {
  const auto [n, incarnation, upto] = sync;
  Node& node = nodes_[n];
  if (node.incarnation != incarnation || !node.machine || waits(n)) return;
  DiskFaults& faults = node.disk.faults;
  if (faults.stalls) {
    witnesses_.insert("disk_stalled");
    faults.waits = upto;
    return;
  }
  if (faults.fails) return faults_.sync_fails(n);
  bool another = false;
  if (faults.misdirects) {
    bool hit = false;
    another = node.disk.misdirected(upto, disk_fault_random_, hit);
    if (hit) witnesses_.insert("misdirected");
    faults.misdirects = !hit;
  } else {
    another = node.disk.synced(upto);
  }
  if (another) begin_sync(n);
  if (scenario_.disk.lies) return;
  disk_contents_.durable(n, upto);
  step_node(n, Persisted{upto}, 0);
}

template <class P>
void World<P>::sync_claimed(const SyncClaimed& sync) {
  const auto [n, incarnation, upto] = sync;
  if (nodes_[n].incarnation != incarnation || !nodes_[n].machine || waits(n)) return;
  disk_contents_.durable(n, upto);
  step_node(n, Persisted{upto}, 0);
}

template <class P>
void World<P>::wake(const NodeAlarm& alarm) {
  const auto [n, timer, incarnation, planned] = alarm;
  Node& node = nodes_[n];
  if (node.incarnation != incarnation || !node.machine || waits(n)) return;
  const auto woken = node.alarms.wake(timer, planned, now_);
  if (woken.again) plan(*woken.again, NodeAlarm{n, timer, incarnation, *woken.again});
  if (woken.fires) step_node(n, TimerFired<typename Alphabet::Timer>{timer, *woken.fires}, 0);
}

template <class P>
void World<P>::wake(const ClientAlarm& alarm) {
  const auto [c, timer, planned] = alarm;
  const auto woken = clients_[c].alarms.wake(timer, planned, now_);
  if (woken.again) plan(*woken.again, ClientAlarm{c, timer, *woken.again});
  if (woken.fires)
    step_client(c, TimerFired<typename ClientAlphabet::Timer>{timer, *woken.fires}, 0);
}

}  // namespace lockstep::sim
