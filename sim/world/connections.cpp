#include "sim/world/connections.hpp"

#include <algorithm>
#include <string>
#include <utility>

#include "sim/base/json_tree.hpp"
#include "sim/scenario/formats.hpp"

namespace lockstep::sim {
namespace {

hosted::Payload event_about(const char* type, std::uint32_t peer) {
  return {type, R"({"peer":)" + std::to_string(peer + 1) + "}"};
}

}  // namespace

Connections::Connections(const hosted::ConnectionSettings& settings, std::uint32_t nodes,
                         std::uint64_t seed, Simulator simulator)
    : settings_(settings),
      nodes_(nodes),
      random_(seed),
      simulator_(std::move(simulator)),
      is_up_(nodes),
      ends_(std::size_t{nodes} * nodes) {}

void Connections::started(std::uint32_t node) {
  is_up_[node] = true;
  for (std::uint32_t peer = 0; peer < nodes_; ++peer) plan_opening(node, peer);
}

// What the node has already sent may still arrive, until the peer learns of the reset.
void Connections::crashed(std::uint32_t node) {
  is_up_[node] = false;
  for (std::uint32_t peer = 0; peer < nodes_; ++peer) {
    close(node, peer);
    reset(node, peer);
  }
}

// The first look catches a cut that ends within the instant in which it began.
void Connections::links_change() {
  follow_links();
  if (std::exchange(will_follow_links_, true)) return;
  simulator_.after(Duration(0), [this] {
    will_follow_links_ = false;
    follow_links();
  });
}

void Connections::follow_links() {
  for (std::uint32_t a = 0; a < nodes_; ++a) {
    for (std::uint32_t b = a + 1; b < nodes_; ++b) {
      if (!reach_each_other(a, b)) reset(a, b);
      plan_opening(a, b);
    }
  }
}

bool Connections::can_send(std::uint32_t from, std::uint32_t to) const {
  const End& own = ends_[(from * nodes_) + to];
  return own.is_alive && own.state == State::open;
}

void Connections::send(std::uint32_t from, std::uint32_t to, std::uint64_t message,
                       Channels::Fate& fate) {
  if (!carries(from, to)) return;
  fate.duplicate.reset();
  if (std::exchange(fate.damage, 0) != 0) fate.lost = "corrupt";
  if (!can_send(from, to)) {
    fate.lost = "cut";
  } else if (fate.lost.empty()) {
    end(to, from).incoming.push_back(message);
  } else {
    reset(from, to);
  }
}

bool Connections::admits(std::uint32_t from, std::uint32_t to, std::uint64_t message,
                         const Requested<hosted::Payload>* request) {
  if (carries(from, to)) return receives(from, to, message);
  if (request == nullptr || message != 0 || !is_connection_event(request->request)) return true;
  return learns(to, request->request);
}

void Connections::reset(std::uint32_t from, std::uint32_t to) {
  if (!end(from, to).is_alive) return;
  for (const auto& ends : {std::pair(from, to), std::pair(to, from)}) {
    End& own = end(ends.first, ends.second);
    own.is_alive = false;
    simulator_.after(random_.between(Duration(1), settings_.detect_within),
                     [this, ends, number = own.number] {
                       if (end(ends.first, ends.second).number == number)
                         detect_reset(ends.first, ends.second);
                     });
  }
}

bool Connections::receives(std::uint32_t from, std::uint32_t to, std::uint64_t message) {
  End& own = end(to, from);
  if (own.incoming.empty() || message < own.incoming.front()) return false;  // an older connection
  if (message == own.incoming.front() && own.state != State::opening) {
    own.incoming.pop_front();
    return true;
  }
  own.incoming.clear();  // nothing may follow a gap
  reset(from, to);
  return false;
}

bool Connections::learns(std::uint32_t node, const hosted::Payload& event) {
  const auto number = hosted::JsonTree::parse(event.body).value().find("peer")->integer().value();
  const auto peer = static_cast<std::uint32_t>(number - 1);
  State& state = end(node, peer).state;
  const bool opens = event.type == connected_event;
  if (state != (opens ? State::opening : State::closing)) return false;
  if (opens) {
    state = State::open;
  } else {
    close(node, peer);
  }
  return true;
}

bool Connections::reach_each_other(std::uint32_t a, std::uint32_t b) const {
  return !simulator_.is_cut(a, b) && !simulator_.is_cut(b, a);
}

bool Connections::can_open(std::uint32_t a, std::uint32_t b) {
  return a != b && is_up_[a] && is_up_[b] && end(a, b).state == State::closed &&
         end(b, a).state == State::closed && reach_each_other(a, b);
}

void Connections::plan_opening(std::uint32_t a, std::uint32_t b) {
  bool& will_open = end(std::min(a, b), std::max(a, b)).will_open;
  if (!can_open(a, b) || std::exchange(will_open, true)) return;
  simulator_.after(random_.between(Duration(1), settings_.reopen_within), [this, a, b, &will_open] {
    will_open = false;
    if (can_open(a, b)) open(a, b);
  });
}

void Connections::open(std::uint32_t a, std::uint32_t b) {
  for (const auto& [node, peer] : {std::pair(a, b), std::pair(b, a)}) {
    End& own = end(node, peer);
    own.state = State::opening;
    own.is_alive = true;
    ++own.number;
    simulator_.tell(node, event_about(connected_event, peer));
  }
}

// A node that was paused throughout never learns of the connection.
void Connections::detect_reset(std::uint32_t node, std::uint32_t peer) {
  State& state = end(node, peer).state;
  if (state == State::opening) close(node, peer);
  if (state != State::open) return;
  state = State::closing;
  simulator_.tell(node, event_about(disconnected_event, peer));
}

void Connections::close(std::uint32_t node, std::uint32_t peer) {
  End& own = end(node, peer);
  own.state = State::closed;
  own.incoming.clear();
  plan_opening(node, peer);
}

std::unique_ptr<Connections> make_connections(const Scenario& scenario,
                                              Connections::Simulator simulator) {
  if (scenario.format == nullptr || !scenario.format->definition) return nullptr;
  const auto& settings = scenario.format->definition->description().connections;
  if (!settings) return nullptr;
  return std::make_unique<Connections>(*settings, scenario.nodes,
                                       mix_seed(scenario.seed, 0x636F6E6E), std::move(simulator));
}

}  // namespace lockstep::sim
