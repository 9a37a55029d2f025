#include "node/telemetry/exporter.hpp"

#include <algorithm>
#include <charconv>
#include <utility>
#include <vector>

#include "net/driver/alarm.hpp"
#include "node/config/parse.hpp"
#include "node/system/wall_clock.hpp"

namespace lockstep::node {
namespace {

constexpr int most_retries = 5;
constexpr Duration first_backoff = milliseconds(500), longest_retry_after = seconds(300);

// The OTLP specification lists these under "Retryable Response Codes". 0: there was no response.
bool is_retryable(unsigned status) {
  return status == 0 || status == 429 || status == 502 || status == 503 || status == 504;
}

// Zero unless the header is a number of seconds.
Duration retry_after(const net::HttpResult& result) {
  std::uint32_t count = 0;
  if (const std::string* text = result.header("retry-after"))
    std::from_chars(text->data(), text->data() + text->size(), count);
  return std::min(seconds(count), longest_retry_after);
}

}  // namespace

SpanExporter::SpanExporter(net::asio::io_context& io, const Address& collector,
                           SpanAttributes resource, net::Log& log)
    : client_(io, collector.host, collector.port),
      collector_(to_text(collector)),
      resource_(std::move(resource)),
      log_(log),
      jitter_(static_cast<std::uint64_t>(net::now().since_start().ns())) {}

void SpanExporter::add(Span span) {
  if (waiting_.size() < most_waiting) {
    waiting_.push_back(std::move(span));
  } else {
    ++dropped_;
  }
}

void SpanExporter::flush() {
  if (is_sending_ || net::now() < next_attempt_) return;
  if (in_batch_ == 0) {
    if (waiting_.empty()) return;
    std::vector<Span> spans;
    for (; !waiting_.empty() && spans.size() < batch; waiting_.pop_front())
      spans.push_back(std::move(waiting_.front()));
    body_ = otlp_json(resource_, spans, wall_clock() - net::now());
    in_batch_ = spans.size();
    retries_ = 0;
  }
  is_sending_ = true;
  client_.call({.method = "POST",
                .target = "/v1/traces",
                .headers = {{"Content-Type", "application/json"}},
                .body = body_},
               seconds(10), [this](const net::HttpResult& result) { sent(result); });
}

bool SpanExporter::schedule_retry(const net::HttpResult& result) {
  if (!is_retryable(result.status)) return false;
  const bool tries_again = retries_ < most_retries;
  const Duration backoff = first_backoff * (tries_again ? std::int64_t{1} << retries_++ : 1);
  next_attempt_ = net::now() + std::max(retry_after(result), jitter_.between(backoff / 2, backoff));
  return tries_again;
}

void SpanExporter::sent(const net::HttpResult& result) {
  is_sending_ = false;
  if (schedule_retry(result)) return;
  const bool is_taken = result.status / 100 == 2;
  (is_taken ? exported_ : dropped_) += std::exchange(in_batch_, 0);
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
