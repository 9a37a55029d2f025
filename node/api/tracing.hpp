// Tracing: spans of the requests that bring a sampled `traceparent`, and of their writes' way
// through the log at every member. It is there only where the configuration names a collector.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>

#include "core/base/random.hpp"
#include "net/http/server.hpp"
#include "node/api/routes.hpp"
#include "node/store/driver.hpp"
#include "node/telemetry/entry_spans.hpp"
#include "node/telemetry/exporter.hpp"
#include "node/telemetry/exposition.hpp"

namespace lockstep::node {

class Tracing {
 public:
  using Show = std::function<net::HttpResponse(kv::Result)>;

  // REQUIRES: config.trace_collector.
  Tracing(net::asio::io_context& io, const Config& config, StoreDriver& host, net::Log& log);

  // The request's span lasts until `answer` is given; its `traceparent` names that span afterwards.
  void begin(const Route& route, net::HttpRequest& request, net::HttpAnswer& answer);
  // Of a request that has begun: when `show` gets its result, all members learn of its entry.
  void follow_write(const net::HttpRequest& request, Show& show);
  // Whenever the log may have moved.
  void look();

  void add_metrics(Exposition& out) const;

 private:
  class Answer;

  void follow(const Traced& write);
  void tick();

  StoreDriver& driver_;
  Random ids_;
  EntrySpans entries_;
  LogMarks marks_;
  SpanExporter exporter_;
  std::uint64_t unfollowed_ = 0;
  net::asio::steady_timer ticker_;
};

}  // namespace lockstep::node
