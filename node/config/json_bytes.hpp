// Bytes of clients in JSON, which holds text only: a text as it is under NAME, anything else in
// base64 (RFC 4648, section 4) under NAME_base64.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "node/config/json.hpp"

namespace lockstep::node {

// The inside of a JSON string, and its size. The text is UTF-8, or any part of such a text.
void append_escaped(std::string_view text, std::string& out);
[[nodiscard]] std::size_t escaped_size(std::string_view text);

void put_bytes(Json& object, const std::string& name, const std::string& bytes);
// Under either name; nothing where there is neither, or no such text.
[[nodiscard]] std::optional<std::string> bytes_in(const Json& object, const std::string& name);

[[nodiscard]] std::string base64(std::string_view bytes);
[[nodiscard]] std::optional<std::string> from_base64(std::string_view text);

}  // namespace lockstep::node
