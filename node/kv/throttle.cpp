#include "node/kv/throttle.hpp"

#include <utility>

#include "node/guest/answers.hpp"

namespace lockstep::node {
namespace {

class TicketedAnswer final : public net::HttpAnswer::Sink {
 public:
  TicketedAnswer(net::HttpAnswer answer, std::shared_ptr<int> ticket)
      : answer_(std::move(answer)), ticket_(std::move(ticket)) {}
  void send(net::HttpResponse&& response) override { answer_(std::move(response)); }

 private:
  net::HttpAnswer answer_;
  std::shared_ptr<int> ticket_;
};

}  // namespace

bool Throttle::has_room() const {
  return begun_ < most_ && std::cmp_less(ticket_.use_count() - 1, most_);
}

void Throttle::begin(const net::HttpAnswer& answer, const Work& work) {
  ++begun_;
  work(net::HttpAnswer(std::make_shared<TicketedAnswer>(answer, ticket_)));
}

void Throttle::add(Instant now, const net::HttpAnswer& answer, Work work) {
  if (waiting_.empty() && has_room()) return begin(answer, work);
  waiting_.push_back({now + patience_, answer, std::move(work)});
}

bool Throttle::end_of_burst(Instant now) {
  begun_ = 0;
  while (!waiting_.empty() && (has_room() || waiting_.front().until <= now)) {
    const Waiting next = std::move(waiting_.front());
    waiting_.pop_front();
    if (now < next.until) {
      begin(next.answer, next.work);
    } else {
      next.answer(answers::failed("too many lists wait at this member"));
    }
  }
  return begun_ > 0;
}

}  // namespace lockstep::node
