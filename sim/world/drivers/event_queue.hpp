// The scheduled events of a run. The agenda orders them, and this class holds their contents.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <utility>
#include <variant>

#include "core/base/machine.hpp"
#include "sim/world/fabric/agenda.hpp"
#include "sim/world/pause_queue.hpp"
#include "sim/world/pool.hpp"

namespace lockstep::sim {

template <class P>
class EventQueue {
 public:
  using Alphabet = typename P::Machine::Alphabet;
  using ClientAlphabet = typename P::Client::Alphabet;
  using NodeEvent = Event<Alphabet>;
  using ClientEvent = Event<ClientAlphabet>;

  // These two have constructors because clang 14 cannot construct an aggregate in place.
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
    std::uint32_t from;  // the true sender; an event from the node itself crosses no link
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
  struct SyncClaimed {  // a sync has ended for the state machine, or a disk lies that it has
    std::uint32_t node;
    Incarnation incarnation;
    RecordSeq upto;
  };
  struct Callback {  // of a fault or an operator
    std::function<void()> call;
  };
  struct NodeStart {
    std::uint32_t node;
  };
  struct Arrival {};
  struct ThinkTimeEnds {
    std::uint32_t client;
  };
  struct Scripted {
    std::size_t line;
  };
  using Item = std::variant<std::monostate, ForNode, ForClient, NodeAlarm, ClientAlarm, SyncEnds,
                            SyncClaimed, Callback, NodeStart, Arrival, ThinkTimeEnds, Scripted>;

  explicit EventQueue(Agenda& agenda) : agenda_(agenda) {}

  template <class What>
  void add(Instant at, What what) {
    const Slot slot = items.take();
    fill<What>(slot, std::move(what));
    agenda_.add(at, slot);
  }
  // A free slot holds std::monostate, so filling it destroys nothing.
  template <class What, class... Arguments>
  [[gnu::always_inline]] What& fill(Slot slot, Arguments&&... arguments) {
    return *std::get_if<What>(std::construct_at(&items[slot], std::in_place_type<What>,
                                                std::forward<Arguments>(arguments)...));
  }

  [[gnu::noinline]] void free(Slot slot) {
    items[slot].template emplace<std::monostate>();
    items.release(slot);
  }

  // Returns true if the current event has to wait for a paused node.
  [[gnu::always_inline]] bool waits_for(PauseQueue& pause) {
    return deferred = pause.keeps(current, agenda_);
  }

  // The number of the message in the slot, or 0 for any other event.
  [[nodiscard]] std::uint64_t message_in(Slot slot) {
    if (const auto* item = std::get_if<ForNode>(&items[slot])) return item->message;
    const auto* item = std::get_if<ForClient>(&items[slot]);
    return item == nullptr ? 0 : item->message;
  }

  Pool<Item> items;
  Agenda::Due current;
  bool deferred = false;  // the current event will come up again, and keeps its slot

 private:
  Agenda& agenda_;
};

}  // namespace lockstep::sim
