#include "node/api/throttle.hpp"

#include <utility>

#include "node/services/answers.hpp"

namespace lockstep::node {
namespace {

class WeighedAnswer final : public net::HttpAnswer::Sink {
 public:
  WeighedAnswer(net::HttpAnswer answer, std::shared_ptr<std::size_t> sum, std::size_t weight)
      : answer_(std::move(answer)), sum_(std::move(sum)), weight_(weight) {
    *sum_ += weight_;
  }
  ~WeighedAnswer() override { *sum_ -= weight_; }
  WeighedAnswer(const WeighedAnswer&) = delete;
  WeighedAnswer& operator=(const WeighedAnswer&) = delete;

  void send(net::HttpResponse&& response) override { answer_(std::move(response)); }

 private:
  net::HttpAnswer answer_;
  std::shared_ptr<std::size_t> sum_;
  std::size_t weight_;
};

}  // namespace

bool Throttle::has_room() const { return begun_ < most_ && *under_way_ < most_; }

void Throttle::begin(const net::HttpAnswer& answer, const Work& work, std::size_t weight) {
  begun_ += weight;
  work(net::HttpAnswer(std::make_shared<WeighedAnswer>(answer, under_way_, weight)));
}

void Throttle::add(Instant now, const net::HttpAnswer& answer, Work work, std::size_t weight) {
  if (waiting_.empty() && has_room()) return begin(answer, work, weight);
  waiting_.push_back({now + patience_, answer, std::move(work), weight});
}

bool Throttle::end_of_burst(Instant now) {
  begun_ = 0;
  while (!waiting_.empty() && (has_room() || waiting_.front().until <= now)) {
    const Waiting next = std::move(waiting_.front());
    waiting_.pop_front();
    if (now < next.until) {
      begin(next.answer, next.work, next.weight);
    } else {
      next.answer(answers::failed("too many lists or large reads wait at this member"));
    }
  }
  return begun_ > 0;
}

}  // namespace lockstep::node
