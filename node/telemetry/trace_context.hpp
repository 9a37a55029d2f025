// TraceContext: which span of which trace, as the header `traceparent` has it (W3C Trace Context).
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace lockstep::node {

struct TraceContext {
  std::uint64_t high = 0, low = 0;  // of the trace's id
  std::uint64_t span = 0;
  static constexpr std::string_view name = "trace_context";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("high", self.high);
    visit("low", self.low);
    visit("span", self.span);
  }
  friend bool operator==(const TraceContext&, const TraceContext&) = default;
};

// Nothing where the header is malformed, or its sender does not record this trace.
[[nodiscard]] std::optional<TraceContext> sampled_context(std::string_view traceparent);
[[nodiscard]] std::string traceparent_of(const TraceContext& context);

}  // namespace lockstep::node
