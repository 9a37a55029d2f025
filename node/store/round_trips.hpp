// RoundTrips: how long a ping takes to each other member and back, over the connections that
// messages take, and without any disk.
//
// Every ping has a number, so that a late or doubled echo is never taken for that of another one.
#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <optional>

#include "core/base/time.hpp"
#include "node/store/envelope.hpp"

namespace lockstep::node {

class RoundTrips {
 public:
  static constexpr Duration lost_after = seconds(3);
  static constexpr std::size_t remembered = 5;  // of a peer
  using Carry = std::function<void(NodeId to, Ping)>;
  using Done = std::function<void(std::optional<Duration>)>;  // none: lost

  // `first`: a number that no earlier start has used, since echoes outlive a restart.
  RoundTrips(std::uint64_t first, Carry carry) : next_(first), carry_(std::move(carry)) {}

  // `done`, if any, is called once, from hear() or give_up().
  void ping(Instant now, NodeId peer, Done done = {});
  void hear(Instant now, NodeId from, Ping ping);
  // On those that have been on their way for `lost_after`.
  void give_up(Instant now);

  [[nodiscard]] std::size_t open() const { return open_.size(); }
  // The median of the latest that came back.
  [[nodiscard]] std::optional<Duration> usual(NodeId peer) const;

 private:
  struct Open {
    NodeId peer;
    Instant sent;
    Done done;
  };

  std::uint64_t next_;
  Carry carry_;
  std::map<std::uint64_t, Open> open_;
  std::map<NodeId, std::deque<Duration>> latest_;
};

}  // namespace lockstep::node
