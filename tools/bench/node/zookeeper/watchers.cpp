#include "tools/bench/node/zookeeper/watchers.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <deque>
#include <stdexcept>
#include <string>
#include <vector>

#include "net/driver/alarm.hpp"
#include "sim/base/stats/quantiles.hpp"
#include "tools/bench/node/zookeeper/keys.hpp"
#include "tools/bench/node/zookeeper/session.hpp"

namespace lockstep::processes::zookeeper {
namespace {

class WatchedParent {
 public:
  explicit WatchedParent(const WatchTraffic& traffic)
      : traffic_(traffic), paths_(busy_paths(traffic.keys)), value_(traffic.value_bytes, 'x') {}

  LoadResult run(std::uint16_t port) {
    for (unsigned i = 0; i < traffic_.watchers; ++i) {
      Party& watcher = join(watchers_, port);
      ask(watcher).listen(busy_parent,
                          [this, &watcher](const Event& event) { hear(watcher, event); });
      settle();
    }
    for (unsigned i = 0; i < traffic_.window; ++i) idle_.push_back(&join(writers_, port));

    const Instant began = net::now();
    end_ = began + traffic_.length;
    for (unsigned i = 0; i < traffic_.window; ++i) put();
    while (times_.size() < changes_.size() || under_way_ > 0) step(end_ + traffic_.patience);
    const auto delivered = static_cast<double>(changes_.size() * watchers_.size());
    const double per_s = delivered / (net::now() - began).seconds();

    // One that merely went away would be ended by a write later, in somebody else's measurement.
    for (Party& writer : writers_) ask(writer).close();
    for (Party& watcher : watchers_) ask(watcher).close();
    closing_ = true;
    settle();
    std::sort(times_.begin(), times_.end());
    return {
        .per_s = per_s, .p50_ms = sim::quantile_of_sorted(times_, 0.5) / 1e6, .errors = errors_};
  }

 private:
  struct Party {
    explicit Party(WatchedParent& load)
        : session(load.io_,
                  [&load, this](Session::Outcome outcome) { load.on_done(*this, outcome); }) {}
    Session session;
    bool writing = false;
    bool listens = false;
    std::size_t events = 0;
  };
  // The n-th write and the n-th event, which among writes under way together may be of another.
  struct Change {
    Instant put;
    unsigned watchers = 0;
    std::string path = {};  // as the first watcher heard it
  };

  // One after another: a JVM's queue of connections that wait to be accepted holds 50.
  Party& join(std::deque<Party>& parties, std::uint16_t port) {
    Party& party = parties.emplace_back(*this);
    ask(party).open(port);
    settle();
    party.listens = &parties == &watchers_;
    return party;
  }

  Session& ask(Party& party) {
    ++under_way_;
    return party.session;
  }

  void settle() {
    const Instant deadline = net::now() + traffic_.patience;
    while (under_way_ > 0) step(deadline);
  }

  void step(Instant deadline) {
    if (io_.stopped()) io_.restart();
    io_.run_one_for(std::chrono::milliseconds(100));
    const Instant now = net::now();
    if (trouble_.empty() && now > deadline)
      trouble_ = times_.size() == changes_.size()
                     ? "no answer in time"
                     : fmt::format("{} of {} changes reached all watchers", times_.size(),
                                   changes_.size());
    if (!trouble_.empty())
      throw std::runtime_error(
          fmt::format("watchers of zookeeper: {}; see its log, and measure again when this machine "
                      "is less busy",
                      trouble_));
    if (closing_ || now < pinged_ + traffic_.ping_every) return;
    pinged_ = now;
    for (Party& watcher : watchers_)
      if (watcher.listens) watcher.session.ping();
  }

  void on_done(Party& party, Session::Outcome outcome) {
    // A server may hang up on a session that closes before its answer is read.
    if (outcome != Session::Outcome::done && !closing_) {
      trouble_ = party.session.reason();
      return;
    }
    --under_way_;
    if (!party.writing) return;
    party.writing = false;
    idle_.push_back(&party);
    write();
  }

  void hear(Party& watcher, const Event& event) {
    if (watcher.events == written_) {
      trouble_ = "a watcher received more changes than were written";
      return;
    }
    Change& change = changes_[watcher.events++];
    if (change.watchers == 0) change.path = event.path;
    if (!event.data_changed || event.path != change.path || !event.path.starts_with(prefix_))
      ++errors_;
    if (++change.watchers < watchers_.size()) return;
    const Instant now = net::now();
    times_.push_back((now - change.put).ns());
    if (now < end_) put();
  }

  void put() {
    changes_.push_back({.put = net::now()});
    write();
  }

  // Events may overtake the answer to their write; then the next waits for a session.
  void write() {
    if (written_ == changes_.size() || idle_.empty()) return;
    Party& writer = *idle_.front();
    idle_.pop_front();
    writer.writing = true;
    ask(writer).set(paths_[written_++ % paths_.size()], value_);
  }

  WatchTraffic traffic_;
  std::vector<std::string> paths_;
  std::string value_;
  std::string prefix_ = std::string(busy_parent) + '/';
  net::asio::io_context io_{1};
  std::deque<Party> watchers_, writers_;
  std::deque<Party*> idle_;  // writers
  std::vector<Change> changes_;
  std::size_t written_ = 0;          // <= changes_.size()
  std::size_t under_way_ = 0;        // requests of all sessions
  std::vector<std::int64_t> times_;  // ns, of the changes that all watchers have
  std::uint64_t errors_ = 0;
  Instant end_, pinged_ = net::now();
  bool closing_ = false;
  std::string trouble_;
};

}  // namespace

LoadResult run_watches(std::uint16_t port, const WatchTraffic& traffic) {
  return WatchedParent(traffic).run(port);
}

}  // namespace lockstep::processes::zookeeper
