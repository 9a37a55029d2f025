// Maelstrom's messages: one JSON object a line, with `src`, `dest` and `body`.
#pragma once

#include <cstdint>
#include <nlohmann/json.hpp>
#include <optional>
#include <stdexcept>
#include <string>
#include <string_view>

#include "core/base/time.hpp"

namespace lockstep::sim::maelstrom {

// Its keys are sorted, so equal values have equal texts.
using Body = nlohmann::json;

struct Message {
  std::string src, dest;
  std::string body;  // as the sender wrote it, less spaces, so that large numbers stay exact
};

// what() is a predicate about the line, such as "is not JSON".
struct MalformedMessage : std::runtime_error {
  using std::runtime_error::runtime_error;
};
[[nodiscard]] Message parse_message(std::string_view line);
[[nodiscard]] std::string line_of(const Message& message, std::uint64_t id);

// The text of a member, or "null". REQUIRES: `object` is a JSON object without spaces.
[[nodiscard]] std::string member_text(std::string_view object, std::string_view key);
// A member, or null if there is no such member or no object.
[[nodiscard]] const Body& member(const Body& object, std::string_view key);

// "n3" for 3, and 3 for "n3" and the letter 'n'.
[[nodiscard]] std::string node_name(std::uint32_t node);
[[nodiscard]] std::optional<std::uint32_t> number_in(std::string_view name, char letter);

// For violations. The shrinker considers two violations the same if they differ only in numbers and
// in quoted parts, so an excerpt is one quoted part and a time always has the same unit.
[[nodiscard]] std::string excerpt(std::string_view text, std::size_t most_bytes = 200);
[[nodiscard]] std::string time_text(Instant time);

namespace error_code {
inline constexpr int not_supported = 10, no_such_key = 20, precondition_failed = 22;
}
// Whether this error code promises that the operation has had no effect and never will.
[[nodiscard]] bool is_definite(const Body& code);

}  // namespace lockstep::sim::maelstrom
