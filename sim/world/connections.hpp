// Connections between the nodes of a simulated run, with the guarantees of TCP
// (docs/reference/libraries.md). Messages travel on the ordinary links. This class decides which of
// them count as lost, and tells the nodes when a connection opens or closes. Nodes count from 0.
#pragma once

#include <concepts>
#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <utility>
#include <vector>

#include "core/base/machine.hpp"
#include "core/base/random.hpp"
#include "sim/base/payload.hpp"
#include "sim/scenario/protocol_description.hpp"
#include "sim/world/channels.hpp"
#include "sim/world/console.hpp"

namespace lockstep::sim {

// A node learns of its connections through these two requests, whose body is {"peer":2}.
inline constexpr const char* connected_event = "connected";
inline constexpr const char* disconnected_event = "disconnected";

[[nodiscard]] inline bool is_connection_event(const hosted::Payload& request) {
  return request.type == connected_event || request.type == disconnected_event;
}

// Other protocols cannot receive those requests, and so do not pay for connections.
template <class P>
concept can_use_connections = std::same_as<typename P::Machine::Alphabet::Request, hosted::Payload>;

class Connections {
 public:
  struct Simulator {
    std::function<void(Duration, std::function<void()>)> after;
    std::function<bool(std::uint32_t from, std::uint32_t to)> is_cut;
    // Queues an event. The node may be paused, or may crash before it takes the event.
    std::function<void(std::uint32_t node, hosted::Payload event)> tell;
  };

  Connections(const hosted::ConnectionSettings& settings, std::uint32_t nodes, std::uint64_t seed,
              Simulator simulator);

  void started(std::uint32_t node);
  void crashed(std::uint32_t node);
  // Call this whenever links are about to be cut or restored, or just have been.
  void links_change();

  // Changes the fate that a message has on its link. A connection hides duplicates and damage, and
  // turns any loss into a reset.
  void send(std::uint32_t from, std::uint32_t to, std::uint64_t message, Channels::Fate& fate);
  // Whether the node may take the event now, which it then must do. `message` is 0 unless the event
  // has crossed a link, and `request` is null unless it is a request.
  [[nodiscard]] bool admits(std::uint32_t from, std::uint32_t to, std::uint64_t message,
                            const Requested<hosted::Payload>* request);

 private:
  // False for the messages of clients, and for those that a node sends to itself.
  [[nodiscard]] bool carries(std::uint32_t from, std::uint32_t to) const {
    return from != to && from < nodes_ && to < nodes_;
  }
  // The next three require carries(from, to).
  [[nodiscard]] bool can_send(std::uint32_t from, std::uint32_t to) const;
  void reset(std::uint32_t from, std::uint32_t to);
  [[nodiscard]] bool receives(std::uint32_t from, std::uint32_t to, std::uint64_t message);
  // False if this event of Simulator::tell is outdated.
  [[nodiscard]] bool learns(std::uint32_t node, const hosted::Payload& event);

  // While an end is opening or closing, its node has an event in its queue.
  enum class State : std::uint8_t { closed, opening, open, closing };
  // One node's view of its connection to a peer. The two ends agree on `number` and `is_alive`.
  struct End {
    State state = State::closed;
    std::uint64_t number = 0;
    bool is_alive = false;
    bool will_open = false;              // only at the end of the lower node
    std::deque<std::uint64_t> incoming;  // the messages that are under way, oldest first
  };

  End& end(std::uint32_t node, std::uint32_t peer) { return ends_[(node * nodes_) + peer]; }
  [[nodiscard]] bool reach_each_other(std::uint32_t a, std::uint32_t b) const;
  [[nodiscard]] bool can_open(std::uint32_t a, std::uint32_t b);
  void plan_opening(std::uint32_t a, std::uint32_t b);
  void open(std::uint32_t a, std::uint32_t b);
  void detect_reset(std::uint32_t node, std::uint32_t peer);
  void close(std::uint32_t node, std::uint32_t peer);
  void follow_links();

  hosted::ConnectionSettings settings_;
  std::uint32_t nodes_;
  Random random_;
  Simulator simulator_;
  std::vector<bool> is_up_;
  std::vector<End> ends_;
  bool will_follow_links_ = false;
};

// Both return null if the scenario's protocol declares no connections.
[[nodiscard]] std::unique_ptr<Connections> make_connections(const Scenario& scenario,
                                                            Connections::Simulator simulator);
template <class Machine>
[[nodiscard]] std::unique_ptr<Connections> make_connections(const Scenario& scenario,
                                                            Console<Machine>& world) {
  return make_connections(
      scenario,
      {[&](Duration delay, auto what) { world.at(world.now() + delay, std::move(what)); },
       [&](std::uint32_t from, std::uint32_t to) { return world.is_cut(from, to); },
       [&](std::uint32_t node, hosted::Payload event) { world.request(node, std::move(event)); }});
}

}  // namespace lockstep::sim
