#include "node/telemetry/span.hpp"

#include <fmt/format.h>

#include "node/config/json.hpp"

namespace lockstep::node {
namespace {

// Numbers of 64 bits stand in quotes, as in every JSON of Protocol Buffers.
Json attributes_json(const SpanAttributes& attributes) {
  Json list = Json::array();
  for (const auto& [key, value] : attributes) {
    const auto* const number = std::get_if<std::uint64_t>(&value);
    list.push_back(
        {{"key", key},
         {"value", number != nullptr ? Json{{"intValue", std::to_string(*number)}}
                                     : Json{{"stringValue", std::get<std::string>(value)}}}});
  }
  return list;
}

Json span_json(const Span& span, Duration to_wall) {
  constexpr int kind_internal = 1, kind_server = 2, status_error = 2;
  Json json{{"traceId", fmt::format("{:016x}{:016x}", span.parent.high, span.parent.low)},
            {"spanId", fmt::format("{:016x}", span.id)},
            {"parentSpanId", fmt::format("{:016x}", span.parent.span)},
            {"name", span.name},
            {"kind", span.is_request ? kind_server : kind_internal},
            {"startTimeUnixNano", std::to_string((span.begun + to_wall).ns())},
            {"endTimeUnixNano", std::to_string((span.ended + to_wall).ns())},
            {"attributes", attributes_json(span.attributes)}};
  if (!span.error.empty()) json["status"] = {{"code", status_error}, {"message", span.error}};
  return json;
}

}  // namespace

std::string otlp_json(const SpanAttributes& resource, const std::vector<Span>& spans,
                      Duration to_wall) {
  Json list = Json::array();
  for (const Span& span : spans) list.push_back(span_json(span, to_wall));
  const Json scope{{"scope", {{"name", "lockstep"}}}, {"spans", std::move(list)}};
  const Json all{{"resource", {{"attributes", attributes_json(resource)}}},
                 {"scopeSpans", Json::array({scope})}};
  return dumped({{"resourceSpans", Json::array({all})}});
}

}  // namespace lockstep::node
