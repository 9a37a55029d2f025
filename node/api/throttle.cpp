#include "node/api/throttle.hpp"

#include <utility>

#include "node/services/answers.hpp"

namespace lockstep::node {
namespace {

// Counts towards `sum` while it lives.
class Weight {
 public:
  Weight(std::shared_ptr<std::size_t> sum, std::size_t weight)
      : sum_(std::move(sum)), weight_(weight) {
    *sum_ += weight_;
  }
  ~Weight() { *sum_ -= weight_; }
  Weight(const Weight&) = delete;
  Weight& operator=(const Weight&) = delete;

 private:
  std::shared_ptr<std::size_t> sum_;
  std::size_t weight_;
};

// Keeps the weight until the body is prepared, which takes many turns. On a busy machine, new
// bodies would otherwise be made faster than the earlier ones begin to leave.
class WeighedBody final : public net::HttpBody {
 public:
  WeighedBody(std::shared_ptr<net::HttpBody> body, std::shared_ptr<const Weight> weight)
      : body_(std::move(body)), weight_(std::move(weight)) {}

  [[nodiscard]] bool prepare() override {
    if (!body_->prepare()) return false;
    weight_.reset();
    return true;
  }
  [[nodiscard]] std::uint64_t size() const override { return body_->size(); }
  [[nodiscard]] bool read(std::string& out) override { return body_->read(out); }
  [[nodiscard]] bool done() const override { return body_->done(); }
  [[nodiscard]] std::size_t held_bytes() const override { return body_->held_bytes(); }
  [[nodiscard]] bool is_ready(const std::function<void()>& wake) override {
    return body_->is_ready(wake);
  }

 private:
  std::shared_ptr<net::HttpBody> body_;
  std::shared_ptr<const Weight> weight_;
};

class WeighedAnswer final : public net::HttpAnswer::Sink {
 public:
  WeighedAnswer(net::HttpAnswer answer, std::shared_ptr<std::size_t> sum, std::size_t weight)
      : answer_(std::move(answer)), weight_(std::make_shared<Weight>(std::move(sum), weight)) {}

  void send(net::HttpResponse&& response) override {
    if (response.rest)
      response.rest = std::make_shared<WeighedBody>(std::move(response.rest), weight_);
    answer_(std::move(response));
  }

 private:
  net::HttpAnswer answer_;
  std::shared_ptr<const Weight> weight_;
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
