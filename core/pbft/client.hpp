// A client of PBFT. It sends one request at a time to every replica, and accepts a result once f+1
// replicas have signed it, because at least one of them is correct.
#pragma once

#include <deque>
#include <optional>
#include <variant>

#include "core/kv/client_types.hpp"
#include "core/pbft/messages.hpp"
#include "core/quorum/committee.hpp"

namespace lockstep::pbft {
inline namespace built_in {

class Client {
 public:
  struct Alphabet {
    using Message = std::variant<pbft::Request, pbft::Reply>;
    using Request = Operation;
    using Reply = kv::ClientReply;
    using Record = Nothing;
    using Timer = kv::ClientTimer;
    using Notice = Nothing;
  };

  // The committee has the client's own key. Of the config, only the two timeouts are used.
  Client(quorum::Committee committee, const kv::ClientConfig& config)
      : committee_(std::move(committee)), config_(config) {}
  void step(Instant now, const Event<Alphabet>& event, Effects<Alphabet>& out);

  friend bool operator==(const Client&, const Client&) = default;

 private:
  struct Queued {
    RequestId id;
    Operation operation;
    Instant deadline;
    friend bool operator==(const Queued&, const Queued&) = default;
  };

  void receive(const Reply& reply, Effects<Alphabet>& out);
  void transmit(Instant now, Effects<Alphabet>& out);
  void finish(kv::ClientReply reply, Effects<Alphabet>& out);

  quorum::Committee committee_;
  kv::ClientConfig config_;
  std::deque<Queued> queue_;
  std::optional<Request> sent_;  // for the front of the queue
  FlatMap<NodeId, Result> results_;
  Timestamp timestamp_;
  TimerEpoch epoch_;
};

}  // namespace built_in
}  // namespace lockstep::pbft
