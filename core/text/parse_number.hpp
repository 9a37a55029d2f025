// Reads a text that consists of exactly one decimal number.
#pragma once

#include <charconv>
#include <optional>
#include <string_view>

namespace lockstep::text {

// Nothing if the number does not fit the type, or if there is any other character, even a space.
template <class Number>
[[nodiscard]] std::optional<Number> parse_number(std::string_view text) {
  Number number{};
  const char* const end = text.data() + text.size();
  const auto [stop, error] = std::from_chars(text.data(), end, number);
  return error == std::errc() && stop == end ? std::optional(number) : std::nullopt;
}

}  // namespace lockstep::text
