#include "tools/bench/node/watchers.hpp"

#include <fmt/format.h>
#include <sys/resource.h>

#include <algorithm>
#include <cstring>
#include <deque>
#include <stdexcept>
#include <string>
#include <vector>

#include "net/driver/alarm.hpp"
#include "net/http/client.hpp"
#include "node/config/json_bytes.hpp"
#include "sim/base/stats/quantiles.hpp"
#include "tools/bench/node/loads.hpp"
#include "tools/bench/node/zookeeper/watchers.hpp"

namespace lockstep::processes {
namespace {

constexpr Duration watchers_patience = seconds(60);

// Parsing what watchers get would cost more than sending it does, so a word is counted.
std::size_t occurrences(std::string_view word, std::string_view text) {
  std::size_t count = 0;
  while (const void* at = memmem(text.data(), text.size(), word.data(), word.size())) {
    ++count;
    text.remove_prefix(static_cast<std::size_t>(static_cast<const char*>(at) - text.data()) + 1);
  }
  return count;
}

// The same in a stream, where a word may lie across pieces. `tail` is the end of those before.
std::size_t occurrences(std::string_view word, std::string_view piece, std::string& tail) {
  const std::size_t overlap = word.size() - 1;
  tail += piece.substr(0, overlap);
  const std::size_t count = occurrences(word, tail) + occurrences(word, piece);
  if (piece.size() > overlap) tail = piece.substr(piece.size() - overlap);
  tail.erase(0, tail.size() - std::min(tail.size(), overlap));
  return count;
}

// A shell allows 1024 open files unless a program asks for more.
void allow_connections(unsigned wanted) {
  rlimit files{};
  const bool known = getrlimit(RLIMIT_NOFILE, &files) == 0;
  files.rlim_cur = std::max<rlim_t>(files.rlim_cur, wanted + 100);
  if (!known || setrlimit(RLIMIT_NOFILE, &files) != 0)
    throw std::runtime_error(
        fmt::format("watchers need {} open files; raise ulimit -Hn", files.rlim_cur));
}

class WatchedPrefix {
 public:
  WatchedPrefix(Kind kind, std::uint16_t port, unsigned window) : kind_(kind) {
    for (unsigned i = 0; i < window; ++i) writers_.emplace_back(io_, "127.0.0.1", port);
    for (unsigned i = 0; i < watcher_count; ++i) watchers_.emplace_back(io_, port);
  }

  LoadResult run(Duration length) {
    for (Watcher& watcher : watchers_) {
      begin(watcher);
      while (!watcher.has_begun) step();
    }
    const Instant began = net::now();
    end_ = began + length;
    for (std::size_t i = 0; i < writers_.size(); ++i) put();
    while (times_.size() < changes_.size() || answered_ < changes_.size()) step();
    const auto delivered = static_cast<double>(changes_.size() * watcher_count);
    const double per_s = delivered / (net::now() - began).seconds();
    std::sort(times_.begin(), times_.end());
    return {.per_s = per_s, .p50_ms = sim::quantile_of_sorted(times_, 0.5) / 1e6};
  }

 private:
  struct Watcher {
    Watcher(net::asio::io_context& io, std::uint16_t port) : client(io, "127.0.0.1", port) {}
    net::HttpClient client;
    bool has_begun = false;
    std::size_t changes = 0;
    std::string tail;
  };
  // The n-th put and the n-th change, which among puts that are under way together may be another.
  struct Change {
    Instant put;
    unsigned watchers = 0;
  };

  [[nodiscard]] bool of_etcd() const { return kind_ == Kind::etcd; }

  void step() {
    io_.run_one_for(std::chrono::seconds(1));
    if (trouble_.empty() && !changes_.empty() && net::now() > end_ + watchers_patience)
      trouble_ =
          fmt::format("{} of {} changes reached all watchers", times_.size(), changes_.size());
    if (!trouble_.empty())
      throw std::runtime_error(fmt::format(
          "watchers of {}: {}; see its log, and measure again when this machine is less busy",
          name_of(kind_), trouble_));
  }

  void begin(Watcher& watcher) {
    net::HttpCall call{.target = "/v1/kv?prefix=busy/&watch"};
    if (of_etcd())
      call = {.method = "POST",
              .target = "/v3/watch",
              .body = fmt::format(R"({{"create_request":{{"key":"{}","range_end":"{}"}}}})",
                                  node::base64("busy/"), node::base64("busy0"))};
    watcher.client.follow(
        std::move(call), watchers_patience,
        [this, &watcher](std::string_view piece) { hear(watcher, piece); },
        [this](const net::HttpResult& end) {
          trouble_ = fmt::format("a watch ended with {} {}{}", end.status, end.body, end.error);
        });
  }

  void hear(Watcher& watcher, std::string_view piece) {
    if (!watcher.has_begun) {
      watcher.has_begun =
          occurrences(of_etcd() ? R"("created")" : R"("watching")", piece, watcher.tail) > 0;
      if (watcher.has_begun) watcher.tail.clear();
      return;
    }
    std::size_t count = occurrences(of_etcd() ? R"({"kv":)" : R"({"put":)", piece, watcher.tail);
    if (watcher.changes + count > changes_.size()) {
      trouble_ = "a watcher received more changes than were written";
      return;
    }
    for (; count > 0; --count) {
      Change& change = changes_[watcher.changes++];
      if (++change.watchers < watcher_count) continue;
      const Instant now = net::now();
      times_.push_back((now - change.put).ns());
      if (now < end_) put();
    }
  }

  void put() {
    const std::string key = fmt::format("busy/{}", changes_.size() % keys);
    const std::string value(value_bytes, 'x');
    net::HttpCall call{.method = "PUT", .target = "/v1/kv/" + key, .body = value};
    if (of_etcd())
      call = {.method = "POST",
              .target = "/v3/kv/put",
              .body = fmt::format(R"({{"key":"{}","value":"{}"}})", node::base64(key),
                                  node::base64(value))};
    net::HttpClient& writer = writers_[changes_.size() % writers_.size()];
    changes_.push_back({.put = net::now()});
    writer.call(std::move(call), watchers_patience, [this](const net::HttpResult& answer) {
      ++answered_;
      if (answer.status != 200)
        trouble_ = fmt::format("a put got {} {}{}", answer.status, answer.body, answer.error);
    });
  }

  Kind kind_;
  net::asio::io_context io_{1};
  std::deque<net::HttpClient> writers_;
  std::deque<Watcher> watchers_;
  std::vector<Change> changes_;
  std::vector<std::int64_t> times_;  // ns, of the changes that all watchers have
  std::size_t answered_ = 0;
  Instant end_;
  std::string trouble_;
};

}  // namespace

LoadResult run_watchers(Kind kind, std::uint16_t port, unsigned window, Duration length) {
  allow_connections(watcher_count + 2 * window);
  if (kind == Kind::zookeeper)
    return zookeeper::run_watches(port, {.watchers = watcher_count,
                                         .window = window,
                                         .length = length,
                                         .keys = keys,
                                         .value_bytes = value_bytes,
                                         .patience = watchers_patience});
  return WatchedPrefix(kind, port, window).run(length);
}

}  // namespace lockstep::processes
