#include "core/pbft/client.hpp"

#include <algorithm>

namespace lockstep::pbft {
inline namespace built_in {

void Client::step(Instant now, const Event<Alphabet>& event, Effects<Alphabet>& out) {
  if (const auto* asked = std::get_if<Requested<Operation>>(&event)) {
    queue_.push_back({asked->id, asked->request, now + config_.timeout});
  } else if (const auto* received = std::get_if<Received<Alphabet::Message>>(&event)) {
    if (const auto* reply = std::get_if<Reply>(&received->message)) receive(*reply, out);
  }
  while (!queue_.empty() && queue_.front().deadline <= now) {
    finish(sent_ ? kv::ClientReply(kv::Unknown{kv::Reason::timed_out})
                 : kv::ClientReply(kv::Failed{kv::Reason::never_sent}),
           out);
  }
  const auto* const fired = std::get_if<TimerFired<kv::ClientTimer>>(&event);
  const bool retries = fired != nullptr && fired->epoch == epoch_;
  if (!queue_.empty() && (!sent_ || retries)) transmit(now, out);
}

void Client::receive(const Reply& reply, Effects<Alphabet>& out) {
  if (!sent_ || reply.client != committee_.self() || reply.timestamp != timestamp_) return;
  if (is_client(reply.signer) || !committee_.verify(reply)) return;
  results_[reply.signer] = reply.result;
  const auto equal = std::count_if(results_.begin(), results_.end(),
                                   [&](const auto& one) { return one.second == reply.result; });
  if (equal < committee_.f() + 1) return;
  finish(std::visit([](const auto& result) { return kv::Finished{result}; }, reply.result), out);
}

void Client::transmit(Instant now, Effects<Alphabet>& out) {
  const Queued& next = queue_.front();
  if (!sent_) sent_ = committee_.sign(Request{++timestamp_, next.operation});
  for (NodeId replica(1); replica <= NodeId(committee_.nodes); ++replica)
    out.emplace_back(Send<Alphabet::Message>{replica, *sent_});
  out.emplace_back(SetTimer<kv::ClientTimer>{
      kv::ClientTimer::deadline, ++epoch_, std::min(now + config_.attempt_timeout, next.deadline)});
}

void Client::finish(kv::ClientReply reply, Effects<Alphabet>& out) {
  out.emplace_back(Answer<kv::ClientReply>{queue_.front().id, std::move(reply)});
  queue_.pop_front();
  sent_.reset();
  results_.clear();
}

}  // namespace built_in
}  // namespace lockstep::pbft
