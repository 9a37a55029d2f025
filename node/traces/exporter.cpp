#include "node/traces/exporter.hpp"

#include <utility>
#include <vector>

#include "net/driver/alarm.hpp"
#include "node/config/parse.hpp"
#include "node/guest/wall_clock.hpp"

namespace lockstep::node {

SpanExporter::SpanExporter(net::asio::io_context& io, const Address& collector,
                           SpanAttributes resource, net::Log& log)
    : client_(io, collector.host, collector.port),
      collector_(to_text(collector)),
      resource_(std::move(resource)),
      log_(log) {}

void SpanExporter::add(Span span) {
  if (waiting_.size() < most_waiting) {
    waiting_.push_back(std::move(span));
  } else {
    ++dropped_;
  }
}

void SpanExporter::flush() {
  if (is_sending_ || waiting_.empty()) return;
  is_sending_ = true;
  std::vector<Span> spans;
  for (; !waiting_.empty() && spans.size() < batch; waiting_.pop_front())
    spans.push_back(std::move(waiting_.front()));
  client_.call({.method = "POST",
                .target = "/v1/traces",
                .headers = {{"Content-Type", "application/json"}},
                .body = otlp_json(resource_, spans, wall_clock() - net::now())},
               seconds(10), [this, count = spans.size()](const net::HttpResult& result) {
                 sent(count, result);
               });
}

void SpanExporter::sent(std::size_t spans, const net::HttpResult& result) {
  is_sending_ = false;
  const bool is_taken = result.status / 100 == 2;
  (is_taken ? exported_ : dropped_) += spans;
  if (std::exchange(has_warned_, !is_taken) == is_taken) {
    if (is_taken) {
      log_.info("the collector takes spans again", {{"collector", collector_}});
    } else {
      log_.warning(
          "spans are lost; traces.collector names a collector's port for OTLP over plain HTTP",
          {{"collector", collector_}, {"status", result.status}, {"reason", result.error}});
    }
  }
  if (is_taken) flush();
}

}  // namespace lockstep::node
