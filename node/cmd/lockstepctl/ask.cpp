#include "node/cmd/lockstepctl/ask.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <functional>
#include <list>
#include <memory>
#include <optional>

#include "clients/cpp/reason.hpp"
#include "net/driver/alarm.hpp"
#include "node/cmd/lockstepctl/cluster.hpp"
#include "node/cmd/lockstepctl/exit_codes.hpp"

namespace lockstep::ctl {
namespace {

bool shuts_out(const Answer& answer) { return answer.status == 401 || answer.status == 403; }

// One question, until it has an answer other than "not so fast".
class Asking {
 public:
  Asking(net::asio::io_context& io, const Question& question, Duration timeout,
         std::function<void(Answer)> done)
      : call_{question.method, question.target, question.headers, question.body},
        member_(question.place.member),
        end_(net::now() + timeout),
        done_(std::move(done)),
        http_(question.place.client(io)),
        timer_(io) {
    ask(timeout);
  }

 private:
  void ask(Duration timeout) {
    http_->call(call_, timeout, [this](net::HttpResult result) { hear(std::move(result)); });
  }

  // Whether the member that should have relayed the question says that it got no answer.
  [[nodiscard]] bool is_failed_relay(const net::HttpResult& result) const {
    const std::string* const from = result.header("lockstep-member");
    return member_ != 0 && from != nullptr && *from != std::to_string(member_) &&
           (result.status == 503 || result.status == 504);
  }

  void hear(net::HttpResult result) {
    if (is_failed_relay(result)) {
      const std::string reason = node::reason_in(result.body);
      const bool not_sent = result.status == 503;
      return done_({0, "", not_sent ? "cannot connect: " + reason : reason, "", not_sent});
    }
    if (result.status != 429 || net::now() + pause_ * 2 > end_) {
      const std::string* location = result.header("location");
      return done_({result.status, std::move(result.body), std::move(result.error),
                    location == nullptr ? "" : *location, result.not_sent});
    }
    timer_.expires_after(std::chrono::nanoseconds(pause_.ns()));
    timer_.async_wait([this](net::ErrorCode cancelled) {
      if (!cancelled) ask(end_ - net::now());
    });
    pause_ = std::min(pause_ * 2, seconds(1));
  }

  net::HttpCall call_;
  std::uint32_t member_;
  Instant end_;
  Duration pause_ = milliseconds(50);
  std::function<void(Answer)> done_;
  std::unique_ptr<net::HttpClient> http_;
  net::asio::steady_timer timer_;
};

}  // namespace

void expect_admitted(const Place& place, const Answer& answer) {
  if (!shuts_out(answer)) return;
  throw Stop(exit_refused,
             fmt::format("{} refuses ({}): {}{}", place.text(), answer.status, reason_in(answer),
                         answer.status == 401 && place.login.token.empty()
                             ? "; with lockstepctl, use --token or LOCKSTEP_TOKEN"
                             : ""));
}

std::vector<Answer> ask(const std::vector<Question>& questions, Duration timeout,
                        Duration patience) {
  return ask(questions, timeout, [patience](const std::vector<Answer>&) { return patience; });
}

std::vector<Answer> ask(const std::vector<Question>& questions, Duration timeout,
                        const Patience& patience) {
  net::asio::io_context io;
  net::asio::steady_timer late(io);
  std::vector<Answer> answers(questions.size(),
                              {0, "", "it responded later than the other servers", ""});
  std::list<Asking> askings;
  std::size_t open = questions.size();
  std::optional<Instant> heard;
  for (std::size_t i = 0; i < questions.size(); ++i) {
    askings.emplace_back(io, questions[i], timeout, [&, i](Answer answer) {
      answers[i] = std::move(answer);
      if (--open == 0) return io.stop();
      if (answers[i].status == 0) return;
      if (!heard) heard = net::now();
      late.expires_after(std::chrono::nanoseconds((*heard + patience(answers) - net::now()).ns()));
      late.async_wait([&io](net::ErrorCode cancelled) {
        if (!cancelled) io.stop();
      });
    });
  }
  if (open > 0) io.run();
  // One member alone may only be behind the others, who know the token already.
  const auto admits = [](const Answer& one) { return one.status != 0 && !shuts_out(one); };
  if (std::none_of(answers.begin(), answers.end(), admits)) {
    for (std::size_t i = 0; i < answers.size(); ++i)
      expect_admitted(questions[i].place, answers[i]);
  }
  return answers;
}

Answer ask(const Question& question, Duration timeout) {
  return ask(std::vector<Question>{question}, timeout, timeout).front();
}

}  // namespace lockstep::ctl
