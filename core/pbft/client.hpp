// A client of PBFT. It sends each request to every replica, and accepts a result once f+1 replicas
// have signed it, because at least one of them is correct.
#pragma once

#include <deque>
#include <map>
#include <optional>
#include <variant>

#include "core/kv/client_types.hpp"
#include "core/pbft/messages.hpp"
#include "core/quorum/committee.hpp"
#include "core/quorum/request_schedule.hpp"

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

  // The committee has the client's own key. Of the config, only the two timeouts, the pipeline
  // and the settings of congestion control are used. `backs_off` is described in
  // quorum::RequestSchedule::Settings.
  Client(quorum::Committee committee, const kv::ClientConfig& config, bool backs_off = false)
      : committee_(std::move(committee)),
        timeout_(config.timeout),
        schedule_({config.attempt_timeout, config.pipeline, backs_off, config.congestion_control,
                   config.timeout, config.max_pause, committee_.self().value()}) {}
  void step(Instant now, const Event<Alphabet>& event, Effects<Alphabet>& out);

  friend bool operator==(const Client&, const Client&) = default;

 private:
  struct Queued {
    RequestId id;
    Operation operation;
    Instant deadline;
    friend bool operator==(const Queued&, const Queued&) = default;
  };
  struct Sent {
    RequestId id;
    Request request;
    FlatMap<NodeId, Result> results = {};
    friend bool operator==(const Sent&, const Sent&) = default;
  };

  void receive(Instant now, const Reply& reply, Effects<Alphabet>& out);
  void transmit(const Request& request, Effects<Alphabet>& out) const;
  void finish(Timestamp timestamp, kv::ClientReply reply, Effects<Alphabet>& out);

  quorum::Committee committee_;
  Duration timeout_;
  quorum::RequestSchedule schedule_;
  std::deque<Queued> queue_;  // these wait for room in the pipeline
  std::map<Timestamp, Sent> sent_;
  TimerEpoch epoch_;
};

}  // namespace built_in
}  // namespace lockstep::pbft
