// FollowerReads: reads that this member answers from its own state, linearizably, whether it leads
// or not (core/kv/read_barrier.hpp).
#pragma once

#include <cstdint>
#include <deque>
#include <functional>

#include "core/kv/read_barrier.hpp"
#include "node/store/driver.hpp"
#include "node/store/gateway.hpp"

namespace lockstep::node {

class FollowerReads {
 public:
  // True: this member's store has everything that was acknowledged before the wait began. False: no
  // leader said so in time, or this member did not get that far.
  using Then = std::function<void(bool is_current)>;

  FollowerReads(const Config& config, const StoreDriver& host, Gateway& gateway)
      : timeout_(config.request_timeout),
        driver_(host),
        gateway_(gateway),
        barrier_(config.kv.raft.heartbeat) {}

  // REQUIRES: the log names the members; before that the leader's version may not know the
  // question.
  void wait(Then then) {
    waiting_.push_back({barrier_.take(), net::now() + timeout_, std::move(then), true});
  }
  // Likewise, for what is no read of a client and is not counted as one.
  void confirm(Then then) {
    waiting_.push_back({barrier_.take(), net::now() + timeout_, std::move(then), false});
  }
  void end_of_burst();

  [[nodiscard]] std::uint64_t answered() const { return answered_; }

 private:
  struct Waiting {
    kv::Ticket ticket;
    Instant until;
    Then then;
    bool is_read;
  };

  Duration timeout_;
  const StoreDriver& driver_;
  Gateway& gateway_;
  kv::ReadBarrier barrier_;
  std::deque<Waiting> waiting_;
  std::uint64_t answered_ = 0;
};

}  // namespace lockstep::node
