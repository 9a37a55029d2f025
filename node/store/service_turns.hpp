// ServiceTurns: hands received messages to the co-hosted protocols, so that a protocol with much
// work does not delay the messages that follow on the same connection.
//
// A protocol gets a peer's messages at once until they have used up a slice of time. That peer's
// further messages for the protocol then wait, in order, until all other work that is ready has had
// a turn. Nothing is dropped.
//
// Used by one thread at a time: that of `io`.
#pragma once

#include <cstddef>
#include <deque>
#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <utility>

#include "core/base/strong.hpp"
#include "core/base/time.hpp"
#include "net/asio.hpp"
#include "node/services/kinds.hpp"

namespace lockstep::node {

class ServiceTurns {
 public:
  static constexpr Duration slice = milliseconds(1);
  // Above this, the oldest messages are delivered at once, which slows their sender down.
  static constexpr std::size_t most_waiting_bytes = 1024 * 1024;

  using Deliver = std::function<bool(NodeId from, std::string_view message)>;  // false: invalid
  using Reject = std::function<void(NodeId from)>;
  using Clock = std::function<Instant()>;

  // `reject` is called when a message that had to wait proves invalid. No handler of `io` may run
  // after this object is destroyed.
  ServiceTurns(net::asio::io_context& io, Clock clock, Reject reject)
      : io_(io), clock_(std::move(clock)), reject_(std::move(reject)) {}

  void add(ServiceId service, Deliver deliver) { services_[service] = std::move(deliver); }
  // False: the message is invalid. A message for a protocol that was not added is dropped.
  bool deliver(ServiceId service, NodeId from, std::string_view message);

 private:
  struct Flow {
    ServiceId service{};
    NodeId from;
    Duration used;  // since its latest turn began
    std::deque<std::string> waiting;
    std::size_t waiting_bytes = 0;
    bool has_turn_due = false;
  };

  bool deliver_now(Flow& flow, std::string_view message);
  void deliver_oldest(Flow& flow);
  void queue_turn(Flow& flow);

  net::asio::io_context& io_;
  Clock clock_;
  Reject reject_;
  std::map<ServiceId, Deliver> services_;
  std::map<std::pair<ServiceId, NodeId>, Flow> flows_;
};

}  // namespace lockstep::node
