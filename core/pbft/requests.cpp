// Replica: the requests that wait to be executed, and their replies.
#include <algorithm>
#include <utility>

#include "core/pbft/replica.hpp"
#include "core/pbft/validation.hpp"

namespace lockstep::pbft {
inline namespace built_in {

void Replica::ask(const Requested<Alphabet::Request>& asked, Out& out) {
  const auto* const request = std::get_if<Request>(&asked.request);
  if (request != nullptr && validator().valid(*request)) {
    on(*request, out, asked.id);
  } else if (request == nullptr && config_.local_requests &&
             !std::holds_alternative<Batch>(std::get<Submit>(asked.request).operation)) {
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
  const auto place = places_.find(lane_of(request));
  if (place == places_.end()) return enqueue({request, asked}, false);
  Pending* const known = &pending_.at(place->second);
  if (request.timestamp > known->request.timestamp) {
    *known = {.request = request, .asked = asked, .awaited = known->awaited};
    unproposed_.insert(place->second);
  } else if (asked && request == known->request) {
    known->asked = asked;
  }
}

void Replica::enqueue(Pending pending, bool proposed) {
  const Place place = pending_.empty() ? 0 : pending_.rbegin()->first + 1;
  places_[lane_of(pending.request)] = place;
  if (!proposed) unproposed_.insert(place);
  pending_.emplace_hint(pending_.end(), place, std::move(pending));
}

void Replica::submit_next(Out& out) {
  if (submitted_.empty() || places_.contains({self(), 0})) return;
  const Requested<Submit> next = std::move(submitted_.front());
  submitted_.pop_front();
  if (const LastReply* last = service_.last_reply(self()))
    own_timestamp_ = std::max(own_timestamp_, last->timestamp);
  persist(UsedTimestamp{++own_timestamp_}, out);
  const Request request = committee_.sign(Request{own_timestamp_, next.request.operation});
  broadcast(request);
  on(request, out, next.id);
}

void Replica::answer_executed(Out& out) {
  std::vector<Place> places;
  places.reserve(pending_.size());
  for (const auto& [place, pending] : pending_) places.push_back(place);
  for (const Place place : places) answer_executed(place, out);
}

// The timer follows the oldest request, so that a primary cannot starve one client. It
// restarts when that request is executed (section 4.4).
void Replica::answer_executed(Place place, Out& out) {
  const quorum::Lane lane = lane_of(pending_.at(place).request);
  const LastReply* const last = service_.last_reply(lane);
  if (last == nullptr || last->timestamp < pending_.at(place).awaited) return;
  if (place == pending_.begin()->first && !changing_view()) {
    view_timeout_ = config_.view_timeout;
    view_alarm_.running = false;
  }
  Pending pending = std::move(pending_.extract(place).mapped());
  places_.erase(lane);
  const bool proposed = unproposed_.erase(place) == 0;
  if (!service_.has_executed(pending.request)) {
    // A later request of the same lane starts to wait now, behind all others.
    pending.awaited = pending.request.timestamp;
    enqueue(std::move(pending), proposed);
  } else if (pending.asked) {
    answer(*pending.asked, pending.request, out);
  }
}

void Replica::answer(RequestId id, const Request& request, Out& out) const {
  const LastReply& last = *service_.last_reply(lane_of(request));
  if (last.timestamp != request.timestamp) return;  // the client has moved on
  out.emplace_back(
      Answer<Reply>{id, committee_.sign(Reply{last.client, last.timestamp, last.result})});
}

std::optional<Replica::Place> Replica::place_of(const Request& request) const {
  const auto found = places_.find(lane_of(request));
  if (found == places_.end() || pending_.at(found->second).request != request) return std::nullopt;
  return found->second;
}

}  // namespace built_in
}  // namespace lockstep::pbft
