#include "node/telemetry/trace_context.hpp"

#include <fmt/format.h>

namespace lockstep::node {
namespace {

// Capital letters are no digits here.
std::optional<std::uint64_t> lower_hex(std::string_view digits) {
  std::uint64_t number = 0;
  for (const char digit : digits) {
    const std::size_t value = std::string_view("0123456789abcdef").find(digit);
    if (value == std::string_view::npos) return std::nullopt;
    number = number << 4 | value;
  }
  return number;
}

}  // namespace

std::optional<TraceContext> sampled_context(std::string_view traceparent) {
  constexpr std::size_t length = 55;
  constexpr std::uint64_t no_version = 0xFF, sampled = 1;
  if (traceparent.size() < length || traceparent[2] != '-' || traceparent[35] != '-' ||
      traceparent[52] != '-')
    return std::nullopt;
  const auto at = [&](std::size_t from, std::size_t size) {
    return lower_hex(traceparent.substr(from, size));
  };
  const auto version = at(0, 2), high = at(3, 16), low = at(19, 16), span = at(36, 16);
  const auto flags = at(53, 2);
  if (!version || !high || !low || !span || !flags || *version == no_version) return std::nullopt;
  // Later versions may have further fields.
  if (traceparent.size() > length && (*version == 0 || traceparent[length] != '-'))
    return std::nullopt;
  if ((*high | *low) == 0 || *span == 0 || (*flags & sampled) == 0) return std::nullopt;
  return TraceContext{*high, *low, *span};
}

std::string traceparent_of(const TraceContext& context) {
  return fmt::format("00-{:016x}{:016x}-{:016x}-01", context.high, context.low, context.span);
}

}  // namespace lockstep::node
