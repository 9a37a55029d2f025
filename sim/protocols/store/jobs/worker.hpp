// Worker: the jobs that one client has open. Whoever drives it makes each call that it asks for
// through a kv::Client, after the pause, and brings the reply.
//
// A call without an answer ends its job, as a process of Jepsen's ends. The operation has then
// failed if none of its calls can have changed anything, and is unknown otherwise.
#pragma once

#include <map>
#include <variant>

#include "sim/protocols/store/jobs/locking.hpp"
#include "sim/protocols/store/jobs/tokens.hpp"
#include "sim/protocols/store/jobs/values.hpp"
#include "sim/protocols/store/jobs/watching.hpp"

namespace lockstep::sim::store {

class Worker {
 public:
  Worker(const Habits& habits, std::uint32_t client) : desk_{habits, client} {}

  // REQUIRES: no open job has this id; the verb is one of the format's.
  Move begin(RequestId id, Wish wish);
  // REQUIRES: that job's last move was an Ask.
  Move hear(RequestId id, const kv::ClientReply& reply);

  friend bool operator==(const Worker&, const Worker&) = default;

 private:
  using Job =
      std::variant<RegisterJob, SetJob, AppendJob, WriteJob, WatchJob, LockJob, RevokeJob, UseJob>;
  struct Open {
    Wish wish;
    Random random;
    Job job;
    bool has_written = false;
    friend bool operator==(const Open&, const Open&) = default;
  };

  static Job job_for(const std::string& verb);
  Move made(RequestId id, Move move);

  Desk desk_;
  std::map<RequestId, Open> open_;
};

}  // namespace lockstep::sim::store
