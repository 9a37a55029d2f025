// Span: something that took time within a trace, and spans as OTLP's JSON.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

#include "core/base/time.hpp"
#include "node/telemetry/trace_context.hpp"

namespace lockstep::node {

using SpanAttributes =
    std::vector<std::pair<std::string_view, std::variant<std::uint64_t, std::string>>>;

struct Span {
  TraceContext parent;
  std::string name;
  Instant begun, ended;
  SpanAttributes attributes = {};  // their names are literals
  std::string error = {};          // empty: it went well
  bool is_request = false;
  std::uint64_t id = 0;
  friend bool operator==(const Span&, const Span&) = default;
};

// An ExportTraceServiceRequest. `to_wall` leads from the spans' instants to those since 1970.
[[nodiscard]] std::string otlp_json(const SpanAttributes& resource, const std::vector<Span>& spans,
                                    Duration to_wall);

}  // namespace lockstep::node
