#include "core/pbft/client.hpp"

#include <algorithm>

namespace lockstep::pbft {
inline namespace built_in {

void Client::step(Instant now, const Event<Alphabet>& event, Effects<Alphabet>& out) {
  if (const auto* asked = std::get_if<Requested<Operation>>(&event)) {
    queue_.push_back({asked->id, asked->request, now + timeout_});
  } else if (const auto* received = std::get_if<Received<Alphabet::Message>>(&event)) {
    if (const auto* reply = std::get_if<Reply>(&received->message)) receive(now, *reply, out);
  }
  for (const std::uint64_t timestamp : schedule_.take_expired(now))
    finish(Timestamp(timestamp), kv::Unknown{kv::Reason::timed_out}, out);
  for (; !queue_.empty() && schedule_.is_too_late(now, queue_.front().deadline); queue_.pop_front())
    out.emplace_back(
        Answer<kv::ClientReply>{queue_.front().id, kv::Failed{kv::Reason::never_sent}});

  const auto* const fired = std::get_if<TimerFired<kv::ClientTimer>>(&event);
  bool needs_timer = fired != nullptr && fired->epoch == epoch_;
  if (needs_timer) {
    for (const std::uint64_t timestamp : schedule_.take_retries(now))
      transmit(sent_.at(Timestamp(timestamp)).request, out);
  }
  for (; !queue_.empty() && schedule_.has_room(now); queue_.pop_front()) {
    Queued& next = queue_.front();
    const Timestamp timestamp(schedule_.open(now, next.deadline));
    const Sent& sent = sent_[timestamp] = {
        next.id, committee_.sign(Request{timestamp, std::move(next.operation)})};
    transmit(sent.request, out);
    needs_timer = true;
  }
  std::optional<Instant> at = schedule_.next_wake_up();
  if (const auto until = schedule_.paused_until(now); until && !queue_.empty()) {
    at = std::min({at.value_or(*until), *until, queue_.front().deadline});
    needs_timer = true;
  }
  if (at && needs_timer)
    out.emplace_back(SetTimer<kv::ClientTimer>{kv::ClientTimer::deadline, ++epoch_, *at});
}

void Client::receive(Instant now, const Reply& reply, Effects<Alphabet>& out) {
  const auto sent = sent_.find(reply.timestamp);
  if (reply.client != committee_.self()) return;
  if (sent == sent_.end()) return schedule_.answered_late(now);
  if (is_client(reply.signer) || !committee_.verify(reply)) return;
  FlatMap<NodeId, Result>& results = sent->second.results;
  results[reply.signer] = reply.result;
  const auto equal = std::count_if(results.begin(), results.end(),
                                   [&](const auto& one) { return one.second == reply.result; });
  if (equal < committee_.f() + 1) return;
  schedule_.answered(reply.timestamp.value(), now);
  const auto finished = [](const auto& result) { return kv::Finished{result}; };
  finish(reply.timestamp, std::visit(finished, reply.result), out);
}

void Client::transmit(const Request& request, Effects<Alphabet>& out) const {
  for (NodeId replica(1); replica <= NodeId(committee_.nodes); ++replica)
    out.emplace_back(Send<Alphabet::Message>{replica, request});
}

void Client::finish(Timestamp timestamp, kv::ClientReply reply, Effects<Alphabet>& out) {
  out.emplace_back(Answer<kv::ClientReply>{sent_.at(timestamp).id, std::move(reply)});
  sent_.erase(timestamp);
}

}  // namespace built_in
}  // namespace lockstep::pbft
