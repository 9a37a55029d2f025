#include "tools/bench/node/zookeeper/closed_loop.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <memory>
#include <stdexcept>
#include <string>
#include <vector>

#include "net/driver/alarm.hpp"
#include "sim/base/stats/quantiles.hpp"

namespace lockstep::processes::zookeeper {
namespace {

using Outcome = Session::Outcome;

constexpr std::chrono::seconds patience(10);  // with a server that does not answer

// The sessions of one load, first opened, then kept busy, then closed.
class ClosedLoop {
 public:
  ClosedLoop(std::uint16_t port, Duration length, const Routines& routines)
      : port_(port), length_(length) {
    for (const auto& routine : routines)
      clients_.push_back(std::make_unique<Client>(*this, *routine));
  }

  LoadResult run() {
    for (const auto& client : clients_) client->session.open(port_);
    io_.run_for(patience);
    if (opened_ != clients_.size())
      throw std::runtime_error(fmt::format("ZooKeeper opened {} of {} sessions: {}", opened_,
                                           clients_.size(), trouble_));
    end_ = net::now() + length_;
    for (const auto& client : clients_) next(*client);
    io_.restart();
    io_.run_for(std::chrono::nanoseconds(length_.ns()) + patience);
    return result();
  }

 private:
  enum class Phase : std::uint8_t { opening, busy, ended };
  struct Client {
    Client(ClosedLoop& loop, Routine& its_routine)
        : session(loop.io_, [&loop, this](Outcome outcome) { loop.on_done(*this, outcome); }),
          routine(its_routine) {}
    Session session;
    Routine& routine;
    Phase phase = Phase::opening;
    Instant began;
    bool unfinished = false;
  };

  void on_done(Client& client, Outcome outcome) {
    if (outcome != Outcome::done) trouble_ = client.session.reason();
    if (client.phase == Phase::opening && outcome == Outcome::done) ++opened_;
    if (client.phase != Phase::busy) return;
    const Instant now = net::now();
    if (now < end_) count(client, outcome, now);
    if (now < end_ && outcome != Outcome::broken) return next(client);
    client.phase = Phase::ended;
    // One that merely went away would be ended by a write later, in somebody else's measurement.
    if (outcome != Outcome::broken) client.session.close();
  }

  void count(Client& client, Outcome outcome, Instant now) {
    if (outcome == Outcome::broken) {
      ++errors_;
      return;
    }
    const auto verdict = client.routine.judge(client.session, outcome == Outcome::done);
    client.unfinished = verdict == Routine::Verdict::unfinished;
    if (verdict == Routine::Verdict::wrong) ++errors_;
    if (!client.unfinished) times_.push_back((now - client.began).ns());
  }

  static void next(Client& client) {
    client.phase = Phase::busy;
    if (!client.unfinished) client.began = net::now();
    client.routine.ask(client.session);
  }

  LoadResult result() {
    if (times_.empty()) throw std::runtime_error("ZooKeeper answered nothing: " + trouble_);
    std::sort(times_.begin(), times_.end());
    for (const auto& client : clients_) errors_ += client->phase == Phase::busy ? 1 : 0;
    return {.per_s = static_cast<double>(times_.size()) / length_.seconds(),
            .p50_ms = sim::quantile_of_sorted(times_, 0.5) / 1e6,
            .errors = errors_};
  }

  std::uint16_t port_;
  Duration length_;
  net::asio::io_context io_{1};
  std::vector<std::unique_ptr<Client>> clients_;
  std::size_t opened_ = 0;
  Instant end_;
  std::vector<std::int64_t> times_;  // ns
  std::uint64_t errors_ = 0;
  std::string trouble_ = "no answer in time";
};

}  // namespace

LoadResult run_closed_loop(std::uint16_t port, Duration length, const Routines& routines) {
  return ClosedLoop(port, length, routines).run();
}

}  // namespace lockstep::processes::zookeeper
