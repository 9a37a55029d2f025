// SpanExporter: spans go to a collector as OTLP/HTTP JSON, in batches.
//
// A collector that is slow or away keeps nobody waiting: a span that finds no room is counted and
// dropped. A batch is retried where OTLP asks for that, and otherwise dropped too.
// Used by one thread at a time: that of `io`.
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <string>

#include "core/base/random.hpp"
#include "net/http/client.hpp"
#include "net/log/log.hpp"
#include "node/config/config.hpp"
#include "node/telemetry/span.hpp"

namespace lockstep::node {

class SpanExporter {
 public:
  static constexpr std::size_t most_waiting = 8192, batch = 256;

  SpanExporter(net::asio::io_context& io, const Address& collector, SpanAttributes resource,
               net::Log& log);

  // Its instants are those of net::now().
  void add(Span span);
  // Sends what waits, unless a batch is under way: that one is followed by the next.
  // Call it regularly, since it also starts a retry that is due.
  void flush();

  [[nodiscard]] std::uint64_t exported() const { return exported_; }
  [[nodiscard]] std::uint64_t dropped() const { return dropped_; }

 private:
  void sent(const net::HttpResult& result);
  [[nodiscard]] bool schedule_retry(const net::HttpResult& result);

  net::HttpClient client_;
  std::string collector_;
  SpanAttributes resource_;
  net::Log& log_;
  std::deque<Span> waiting_;
  std::string body_;          // the batch that is being sent or retried
  std::size_t in_batch_ = 0;  // its spans; 0: there is none
  int retries_ = 0;           // of that batch
  Instant next_attempt_;
  Random jitter_;
  bool is_sending_ = false, has_warned_ = false;
  std::uint64_t exported_ = 0, dropped_ = 0;
};

}  // namespace lockstep::node
