#include "node/store/follower_reads.hpp"

#include <utility>

namespace lockstep::node {

void FollowerReads::end_of_burst() {
  if (waiting_.empty()) return;
  const Instant now = net::now();
  const NodeId leader = driver_.raft().leader();
  if (const auto question = leader == nobody ? std::nullopt : barrier_.question(now)) {
    gateway_.ask_once(
        leader, kv::AskReadIndex{}, [this, upto = *question](std::optional<kv::Reply>&& reply) {
          // After anything else the barrier asks again.
          if (const auto* ready = reply ? std::get_if<kv::ReadReady>(&*reply) : nullptr)
            barrier_.answer(upto, ready->index);
        });
  }
  const kv::Ticket passed = barrier_.passed(driver_.replica().applied());
  while (!waiting_.empty()) {
    const bool is_current = waiting_.front().ticket <= passed;
    if (!is_current && now < waiting_.front().until) return;
    const Waiting read = std::move(waiting_.front());
    waiting_.pop_front();
    barrier_.give_up(read.ticket);
    answered_ += is_current && read.is_read ? 1 : 0;
    read.then(is_current);
  }
}

}  // namespace lockstep::node
