// PolledChanges: each watch asks for its own, at once while there are some and ten times a second
// while there are none. All together ask 4000 times a second at most, so many watches are slower
// and cost no more. What is fetched and not told yet is 64 MiB at most; beyond, some is fetched
// again later.
#pragma once

#include <cstdint>
#include <map>
#include <set>

#include "net/driver/alarm.hpp"
#include "node/store/changes.hpp"

namespace lockstep::node {

class PolledChanges final : public Changes {
 public:
  // Nothing: there was no answer.
  using Told = std::function<void(std::optional<kv::Result>&&)>;
  using Ask = std::function<void(kv::Action read, Told then)>;

  PolledChanges(net::asio::io_context& io, Ask ask);

  void present(const kv::Span& span, Present then) override;
  [[nodiscard]] bool is_forgotten(kv::Revision /*after*/) const override { return false; }
  [[nodiscard]] bool are_shared() const override { return false; }
  void add(kv::WatchId id, kv::Span span, kv::Revision after) override;
  void remove(kv::WatchId id) override;
  [[nodiscard]] kv::Revision position(kv::WatchId id) const override {
    return watches_.at(id).after;
  }
  [[nodiscard]] std::vector<kv::WatchId> notice() override { return std::exchange(due_, {}); }
  [[nodiscard]] kv::Watches::Next next(kv::WatchId id,
                                       std::vector<const kv::Change*>& changes) override;

 private:
  struct Watch {
    kv::Span span;
    kv::Revision after;  // it is told everything up to here
    kv::Followed fetched = {};
    std::size_t told = 0;  // of those
    std::uint64_t bytes = 0;
    Duration pause = {};
    std::optional<Instant> asks = {};  // it does so then, or has done and waits for the answer
    bool is_too_old = false;
  };

  void plan(kv::WatchId id);
  void ask_next();
  void hear(kv::WatchId id, std::optional<kv::Result>&& result);
  void forget(kv::WatchId id);

  Ask ask_;
  std::map<kv::WatchId, Watch> watches_;
  std::set<std::pair<Instant, kv::WatchId>> agenda_;
  std::set<std::pair<std::uint64_t, kv::WatchId>> by_bytes_;  // of those that have fetched some
  std::uint64_t bytes_ = 0;
  std::vector<kv::WatchId> due_;
  Instant rests_until_;
  net::Alarm alarm_;
};

}  // namespace lockstep::node
