// SpanExporter: spans go to a collector as OTLP/HTTP JSON, in batches.
//
// A collector that is slow or away keeps nobody waiting: what finds no room, and a batch that is
// not taken, is counted and gone. Used by one thread at a time: that of `io`.
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <string>

#include "net/http/client.hpp"
#include "net/log/log.hpp"
#include "node/config/config.hpp"
#include "node/traces/span.hpp"

namespace lockstep::node {

class SpanExporter {
 public:
  static constexpr std::size_t most_waiting = 8192, batch = 256;

  SpanExporter(net::asio::io_context& io, const Address& collector, SpanAttributes resource,
               net::Log& log);

  // Its instants are those of net::now().
  void add(Span span);
  // Sends what waits, unless a batch is under way: that one is followed by the next.
  void flush();

  [[nodiscard]] std::uint64_t exported() const { return exported_; }
  [[nodiscard]] std::uint64_t dropped() const { return dropped_; }

 private:
  void sent(std::size_t spans, const net::HttpResult& result);

  net::HttpClient client_;
  std::string collector_;
  SpanAttributes resource_;
  net::Log& log_;
  std::deque<Span> waiting_;
  bool is_sending_ = false, has_warned_ = false;
  std::uint64_t exported_ = 0, dropped_ = 0;
};

}  // namespace lockstep::node
