// GroupChanges: the changes of keys that are in data groups.
//
// Watches with the same span and position share one request, which waits at the groups' leaders
// until there is a change (core/groups/change_collector.hpp). The next request is sent when a watch
// has delivered the answer, so a client that does not read causes no traffic.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>

#include "core/groups/alphabet.hpp"
#include "net/driver/alarm.hpp"
#include "node/store/changes.hpp"

namespace lockstep::node {

// Groups count as unavailable after this time without an answer. An election takes less.
inline constexpr Duration longest_silence_of_groups = seconds(3);

class GroupChanges final : public Changes {
 public:
  using Then = std::function<void(std::optional<kv::Result>&&)>;  // empty: there was no answer
  using Ask = std::function<void(groups::Request&& request, Then then)>;

  // `is_connected` returns whether this member reaches the rest of the cluster.
  GroupChanges(net::asio::io_context& io, Ask ask, std::function<bool()> is_connected);

  void find_start(const kv::Span& span, std::optional<kv::Revision> after, Start then) override;
  [[nodiscard]] bool is_forgotten(const kv::Span&, kv::Revision) const override { return false; }
  [[nodiscard]] bool is_stalled(kv::WatchId id) const override;
  [[nodiscard]] bool are_shared() const override { return false; }
  void add(kv::WatchId id, kv::Span span, kv::Revision after) override;
  void remove(kv::WatchId id) override;
  [[nodiscard]] kv::Revision position(kv::WatchId id) const override {
    return watches_.at(id).after;
  }
  [[nodiscard]] std::vector<kv::WatchId> notice() override;
  [[nodiscard]] kv::Watches::Next next(kv::WatchId id,
                                       std::vector<const kv::Change*>& changes) override;

 private:
  using Number = std::uint64_t;  // of a request or a page
  // The watches of one span. Requests and pages are indexed by the position that they follow.
  struct Stream {
    std::set<kv::WatchId> watches;
    std::map<kv::Revision, Number> requests, pages;
  };
  using Streams = std::map<std::pair<std::string, bool>, Stream>;
  struct Watch {
    Streams::iterator stream;
    kv::Revision after;
    bool is_waiting = false, is_too_old = false;
  };
  struct Request {
    Streams::iterator stream;
    kv::Revision after;
    Instant made;
    bool has_failed = false;
  };
  struct Page {
    Streams::iterator stream;
    kv::Revision after;
    kv::Followed followed;
    std::uint64_t bytes = 0;
  };

  void wait(Watch& watch);
  void schedule(Number request, Instant at);
  void send_due();
  void receive(Number number, std::optional<kv::Result>&& result);
  void keep_page(Number number, Page page);
  void drop_page(Number number);

  Ask ask_;
  std::function<bool()> is_connected_;
  const Instant created_ = net::now();
  Streams streams_;
  std::map<kv::WatchId, Watch> watches_;
  std::map<Number, Request> requests_;
  std::map<Number, Page> pages_;
  Number last_ = 0;
  std::uint64_t bytes_ = 0;  // of pages_
  std::vector<kv::WatchId> due_;
  std::set<std::pair<Instant, Number>> unsent_;
  Instant rests_until_;
  net::Alarm alarm_;
};

}  // namespace lockstep::node
