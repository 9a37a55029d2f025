// Replica: the requests that wait to be executed, and their replies.
#include <algorithm>

#include "core/pbft/replica.hpp"
#include "core/pbft/validation.hpp"

namespace lockstep::pbft {
inline namespace built_in {

void Replica::ask(const Requested<Alphabet::Request>& asked, Out& out) {
  const auto* const request = std::get_if<Request>(&asked.request);
  if (request != nullptr && Validator(committee_, config_).valid(*request)) {
    on(*request, out, asked.id);
  } else if (request == nullptr && config_.local_requests) {
    submitted_.push_back({asked.id, std::get<Submit>(asked.request)});
  } else {
    out.emplace_back(Notify<Notice>{Rejected{nobody}});
  }
}

void Replica::on(const Request& request, Out& out, std::optional<RequestId> asked) {
  if (service_.has_executed(request)) {
    if (asked) answer(*asked, request, out);
    return;
  }
  Pending* const known = pending_of(request.signer);
  if (known == nullptr) {
    pending_.push_back({request, asked});
  } else if (request.timestamp > known->request.timestamp) {
    *known = {.request = request, .asked = asked, .awaited = known->awaited};
  } else if (asked && request == known->request) {
    known->asked = asked;
  }
}

void Replica::submit_next(Out& out) {
  if (submitted_.empty() || pending_of(self()) != nullptr) return;
  const Requested<Submit> next = std::move(submitted_.front());
  submitted_.pop_front();
  if (const LastReply* last = service_.last_reply(self()))
    own_timestamp_ = std::max(own_timestamp_, last->timestamp);
  persist(UsedTimestamp{++own_timestamp_}, out);
  const Request request = committee_.sign(Request{own_timestamp_, next.request.operation});
  broadcast(request);
  on(request, out, next.id);
}

// The timer follows the oldest request, so that a primary cannot starve one client. It
// restarts when that request is executed (section 4.4).
void Replica::answer_executed(Out& out) {
  const auto is_done = [&](const Pending& one) { return service_.has_executed(one.request); };
  const auto waits = [&](const Pending& one) {
    const LastReply* const last = service_.last_reply(one.request.signer);
    return last == nullptr || last->timestamp < one.awaited;
  };
  if (!pending_.empty() && !waits(pending_.front()) && !changing_view()) {
    view_timeout_ = config_.view_timeout;
    view_alarm_.running = false;
  }
  for (const Pending& one : pending_) {
    if (one.asked && is_done(one)) answer(*one.asked, one.request, out);
  }
  std::erase_if(pending_, is_done);
  // A later request of the same client starts to wait now, behind all others.
  for (auto later = std::stable_partition(pending_.begin(), pending_.end(), waits);
       later != pending_.end(); ++later)
    later->awaited = later->request.timestamp;
}

void Replica::answer(RequestId id, const Request& request, Out& out) const {
  const LastReply& last = *service_.last_reply(request.signer);
  if (last.timestamp != request.timestamp) return;  // the client has moved on
  out.emplace_back(
      Answer<Reply>{id, committee_.sign(Reply{last.client, last.timestamp, last.result})});
}

Replica::Pending* Replica::pending_of(NodeId client) {
  const auto found = std::find_if(pending_.begin(), pending_.end(),
                                  [&](const Pending& one) { return one.request.signer == client; });
  return found == pending_.end() ? nullptr : &*found;
}

}  // namespace built_in
}  // namespace lockstep::pbft
