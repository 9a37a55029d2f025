#include "node/api/throttle.hpp"

#include <doctest/doctest.h>

#include <vector>

namespace lockstep::node {
namespace {

struct Statuses final : net::HttpAnswer::Sink {
  void send(net::HttpResponse&& response) override { told.push_back(response.status); }
  std::vector<unsigned> told;
};

TEST_CASE("so many are under way, the next ones wait in order, and not for ever") {
  const auto statuses = std::make_shared<Statuses>();
  Throttle throttle(2, seconds(5));
  std::vector<int> begun;
  std::vector<net::HttpAnswer> under_way;
  for (int i = 1; i <= 4; ++i) {
    throttle.add(Instant(), net::HttpAnswer(statuses), [&, i](const net::HttpAnswer& answer) {
      begun.push_back(i);
      under_way.push_back(answer);
    });
  }
  CHECK_FALSE(throttle.end_of_burst(Instant()));
  CHECK(begun == std::vector{1, 2});
  under_way.back()({200});
  under_way.pop_back();
  CHECK(throttle.end_of_burst(Instant()));
  CHECK_FALSE(throttle.end_of_burst(Instant() + seconds(5)));
  CHECK(begun == std::vector{1, 2, 3});
  CHECK(statuses->told == std::vector{200U, 503U});
}

TEST_CASE("one that is heavier than all that is allowed goes, and alone") {
  const auto statuses = std::make_shared<Statuses>();
  Throttle throttle(10, seconds(5));
  std::vector<net::HttpAnswer> under_way;
  const auto keep = [&](const net::HttpAnswer& answer) { under_way.push_back(answer); };
  for (const std::size_t weight : {30U, 4U, 4U, 4U, 4U})
    throttle.add(Instant(), net::HttpAnswer(statuses), keep, weight);
  CHECK_FALSE(throttle.end_of_burst(Instant()));
  CHECK(under_way.size() == 1);
  under_way.clear();
  CHECK(throttle.end_of_burst(Instant()));
  CHECK(under_way.size() == 3);
}

TEST_CASE("an answer is under way until its body is prepared or gone") {
  struct TwoSteps final : net::HttpBody {
    [[nodiscard]] bool prepare() override { return ++steps >= 2; }
    [[nodiscard]] std::uint64_t size() const override { return 0; }
    [[nodiscard]] bool read(std::string& /*out*/) override { return false; }
    [[nodiscard]] bool done() const override { return true; }
    int steps = 0;
  };
  struct Bodies final : net::HttpAnswer::Sink {
    void send(net::HttpResponse&& response) override { sent.push_back(std::move(response.rest)); }
    std::vector<std::shared_ptr<net::HttpBody>> sent;
  };
  const auto bodies = std::make_shared<Bodies>();
  Throttle throttle(1, seconds(5));
  for (int i = 0; i < 3; ++i) {
    throttle.add(Instant(), net::HttpAnswer(bodies), [](const net::HttpAnswer& answer) {
      answer({.status = 200, .rest = std::make_shared<TwoSteps>()});
    });
  }
  CHECK_FALSE(bodies->sent.at(0)->prepare());
  CHECK_FALSE(throttle.end_of_burst(Instant()));
  CHECK(bodies->sent.at(0)->prepare());
  CHECK(throttle.end_of_burst(Instant()));
  CHECK_FALSE(throttle.end_of_burst(Instant()));
  bodies->sent.at(1).reset();
  CHECK(throttle.end_of_burst(Instant()));
  CHECK(bodies->sent.size() == 3);
}

TEST_CASE("what is answered at once is spread over bursts") {
  const auto statuses = std::make_shared<Statuses>();
  Throttle throttle(2, seconds(5));
  for (int i = 0; i < 5; ++i)
    throttle.add(Instant(), net::HttpAnswer(statuses), [](const auto& answer) { answer({200}); });
  for (const std::size_t told : {2U, 4U}) {
    CHECK(statuses->told.size() == told);
    CHECK(throttle.end_of_burst(Instant()));
  }
  CHECK(statuses->told.size() == 5);
  CHECK_FALSE(throttle.end_of_burst(Instant()));
}

}  // namespace
}  // namespace lockstep::node
