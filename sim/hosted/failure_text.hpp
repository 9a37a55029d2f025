// Writes the text of a node's failure, and takes it apart again. Violation has only the text, and
// stored fingerprints quote its cause.
#pragma once

#include <fmt/format.h>

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace lockstep::hosted {

inline constexpr std::string_view before_step = " (step ";

// `what` is "CAUSE" or "CAUSE: MESSAGE", and may begin with the node's name.
[[nodiscard]] inline std::string failure_text(const std::string& node, const std::string& what,
                                              std::uint64_t step, const std::string& event) {
  return fmt::format("{}{}{}{}: {})", what.starts_with(node) ? "" : node + " ", what, before_step,
                     step, event);
}

// The node and the cause, without the message and the step.
[[nodiscard]] inline std::string_view cause_of_failure(std::string_view text) {
  return text.substr(0, std::min(text.find(": "), text.find(before_step)));
}

// The part of a cause that names an exception and its line. A protocol's process begins the key
// `error` of its answer with this marker; see docs/reference/step_protocol.md.
[[nodiscard]] inline std::optional<std::string_view> exception_in(std::string_view cause) {
  constexpr std::string_view marker = "raised ";
  const std::size_t start = cause.find(marker);
  return start == std::string_view::npos ? std::nullopt : std::optional(cause.substr(start));
}

}  // namespace lockstep::hosted
