#include "node/api/tracing.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <utility>

#include "net/true_random.hpp"
#include "node/system/version.hpp"

namespace lockstep::node {
namespace {

constexpr auto between_exports = std::chrono::milliseconds(200);

SpanAttributes resource_of(const Config& config) {
  return {{"service.name", "lockstepd"},
          {"service.namespace", config.cluster},
          {"service.instance.id", std::to_string(config.id.value())},
          {"service.version", version_text()}};
}

}  // namespace

// One that is dropped without a word leaves no span: that may be when the node has ended.
class Tracing::Answer final : public net::HttpAnswer::Sink {
 public:
  Answer(net::HttpAnswer answer, Span span, SpanExporter& exporter)
      : answer_(std::move(answer)), span_(std::move(span)), exporter_(exporter) {}
  void send(net::HttpResponse&& response) override {
    span_.ended = net::now();
    span_.attributes.emplace_back("http.response.status_code", std::uint64_t{response.status});
    if (response.status >= 500) span_.error = std::to_string(response.status);
    exporter_.add(std::move(span_));
    answer_(std::move(response));
  }
  [[nodiscard]] bool is_abandoned() const override { return answer_.is_abandoned(); }

 private:
  net::HttpAnswer answer_;
  Span span_;
  SpanExporter& exporter_;
};

Tracing::Tracing(net::asio::io_context& io, const Config& config, StoreDriver& host, net::Log& log)
    : driver_(host),
      ids_(net::true_random()),
      exporter_(io, *config.trace_collector, resource_of(config), log),
      ticker_(io) {
  driver_.on_traced([this](const Traced& write) { follow(write); });
  tick();
}

// Spans have the route and not the path, since keys are not for a collector to read.
void Tracing::begin(const Route& route, net::HttpRequest& request, net::HttpAnswer& answer) {
  const auto header = std::find_if(request.headers.begin(), request.headers.end(),
                                   [](const auto& one) { return one.first == "traceparent"; });
  if (header == request.headers.end()) return;
  const auto parent = sampled_context(header->second);
  if (!parent) return;
  const std::string pattern(route.path.text());
  Span span{.parent = *parent,
            .name = fmt::format("{} {}", request.method, pattern),
            .begun = net::now(),
            .ended = {},
            .attributes = {{"http.request.method", request.method}, {"http.route", pattern}},
            .is_request = true,
            .id = ids_.next() | 1};
  header->second = traceparent_of({parent->high, parent->low, span.id});
  answer = net::HttpAnswer(std::make_shared<Answer>(answer, std::move(span), exporter_));
}

void Tracing::follow_write(const net::HttpRequest& request, Show& show) {
  const std::string* const header = request.header("traceparent");
  const auto own = header == nullptr ? std::nullopt : sampled_context(*header);
  if (!own) return;
  show = [this, parent = *own, shown = std::move(show)](kv::Result result) {
    if (const auto* committed = std::get_if<kv::Committed>(&result)) {
      const Traced write{parent, committed->revision.value()};
      follow(write);
      driver_.announce(write);
    }
    return shown(std::move(result));
  };
}

void Tracing::follow(const Traced& write) {
  if (!entries_.follow(net::now(), write.parent, write.index)) ++unfollowed_;
}

void Tracing::look() {
  const raft::Raft& raft = driver_.raft();
  marks_.last = raft.log().last_index().value();
  marks_.durable = raft.durable_index().value();
  marks_.commit = raft.commit().value();
  marks_.leads = driver_.leads();
  marks_.matches.clear();
  for (std::size_t place = 0; place < raft.progress().size(); ++place) {
    if (const NodeId peer = raft.members()[place]; peer != raft.self())
      marks_.matches.emplace_back(peer, raft.progress()[place].match.value());
  }
  entries_.look(net::now(), marks_);
}

void Tracing::tick() {
  for (Span& span : entries_.take(net::now())) {
    span.id = ids_.next() | 1;
    exporter_.add(std::move(span));
  }
  exporter_.flush();
  ticker_.expires_after(between_exports);
  ticker_.async_wait([this](const net::ErrorCode& error) {
    if (!error) tick();
  });
}

void Tracing::add_metrics(Exposition& out) const {
  out.metric("lockstep_trace_spans_exported_total", "counter", "Spans accepted by the collector.");
  out.value(static_cast<double>(exporter_.exported()));
  out.metric("lockstep_trace_spans_dropped_total", "counter",
             "Spans lost because the collector did not accept them or the queue was full.");
  out.value(static_cast<double>(exporter_.dropped() + unfollowed_));
}

}  // namespace lockstep::node
