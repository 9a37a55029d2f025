// The texts of a trace that have a fixed form, because trace.ndjson stores them for other readers.
#pragma once

#include <string_view>

namespace lockstep::sim {

// The text of an effect begins with the name of its type, and that of an order with its verb.
[[nodiscard]] inline std::string_view leading_name(std::string_view text) {
  return text.substr(0, text.find(' '));
}

// The text of a fault of the kind "crash" has this, and then the nodes.
inline constexpr const char* crash_text_start = "crashed ";

}  // namespace lockstep::sim
