// Watchers: the streams that follow keys at this member, and requests that wait for a change.
//
// What each watch is owed, changes.hpp knows; this says it, as fast as each client reads.
// A stream holds a quarter of a mebibyte and one event at most. Telling takes half of the thread's
// time at most, a few milliseconds at once, so writes and heartbeats go on beside any number.
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <unordered_map>
#include <vector>

#include "net/asio.hpp"
#include "net/http/server.hpp"
#include "node/api/requests.hpp"
#include "node/store/changes.hpp"

namespace lockstep::node {

class Watchers {
 public:
  // `replica` outlives this. `most`: watches and waits together.
  Watchers(net::asio::io_context& io, const kv::Replica& replica, std::size_t most)
      : replica_(replica), most_(most), ticker_(io), rest_(io), alarm_(io) {}

  [[nodiscard]] std::size_t size() const { return owners_.size(); }
  // Replaces the source. Open watches continue from their positions.
  void use(std::unique_ptr<Changes> source);
  [[nodiscard]] Changes& source() { return *source_; }
  [[nodiscard]] std::uint64_t dropped() const { return dropped_; }
  // For one more of that token.
  [[nodiscard]] bool has_room(kv::TokenId by) const;

  // Server-sent events, or a WebSocket, which takes further wishes. `first` may be without a span.
  void open(std::shared_ptr<net::HttpStream> stream, bool is_websocket, kv::TokenId by,
            const WatchRequest& first);
  // `then` is called once, later: when the span has changed after that revision, or may have, or at
  // `until`. REQUIRES: has_room(by).
  void await(kv::TokenId by, kv::Span span, kv::Revision after, Instant until,
             std::function<void()> then);
  // Before the member stops: ends every wait, and sends each watch the position to resume from.
  void wake_all();
  void end_of_burst();

 private:
  struct Listener {
    std::shared_ptr<net::HttpStream> stream;
    bool is_websocket = false;
    kv::TokenId by;
    std::map<std::string, kv::WatchId, std::less<>> named = {};
    std::deque<kv::WatchId> due = {};  // some may be cancelled
    bool is_queued = false;
    // Wishes that wait for their start position, by name; each has a number.
    std::map<std::string, kv::WatchId, std::less<>> beginning = {};
  };
  // A listener's watch, or a wait.
  struct Owner {
    kv::TokenId by;
    std::uint64_t listener = 0;  // 0: it is a wait
    std::string name = {};
    std::function<void()> then = {};
    Instant until = {};
    kv::Span span = {};
  };

  [[nodiscard]] ETags etags() const { return ETags(replica_.raft().configuration().cluster); }
  kv::WatchId add(kv::Span span, kv::Revision after, Owner owner);
  Owner remove(kv::WatchId id);
  void hear(std::uint64_t number, const std::string& message);
  void begin(std::uint64_t number, const WatchRequest& wish);
  void find_start(std::uint64_t number, WatchRequest wish);
  void close(std::uint64_t number);
  void end(std::uint64_t number, std::string_view reason);
  void make_due(kv::WatchId id);
  void enqueue(std::uint64_t number);
  void tell_all();
  void tell(std::uint64_t number);
  void say(const Listener& to, std::string_view name, std::string_view event,
           std::optional<kv::Revision> position, std::string_view rest = {});
  void say_why(const Listener& to, std::string_view name, std::string_view event,
               std::string_view reason);
  [[nodiscard]] const std::string& text_of(const kv::Change& change);
  void end_waits();
  void end_stalled(Listener& listener);
  void tick();
  void look_after(std::uint64_t number, bool tells_progress);

  const kv::Replica& replica_;
  const std::size_t most_;
  std::unique_ptr<Changes> source_ = std::make_unique<OwnChanges>(replica_);
  kv::WatchId last_watch_;
  std::unordered_map<std::uint64_t, Owner> owners_;  // by the ids of the source's watches
  std::map<kv::TokenId, std::size_t> counts_;
  std::map<std::uint64_t, Listener> listeners_;
  std::uint64_t last_listener_ = 0;
  std::deque<std::uint64_t> queue_;  // listeners with something due, and room for it
  std::vector<kv::WatchId> due_waits_;
  std::set<std::pair<Instant, kv::WatchId>> deadlines_;
  // Changes as JSON, for the next one who is told; an address is another change's in a later one.
  std::unordered_map<const kv::Change*, std::pair<kv::Revision, std::string>> texts_;
  std::size_t text_bytes_ = 0;
  std::vector<const kv::Change*> changes_;
  net::asio::steady_timer ticker_, rest_, alarm_;
  bool is_ticking_ = false, is_resting_ = false;
  Instant alarm_at_;
  std::uint64_t ticks_ = 0, ticks_without_leader_ = 0, dropped_ = 0;
};

}  // namespace lockstep::node
