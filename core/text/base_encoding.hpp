// Bytes as base64 or hexadecimal digits.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

namespace lockstep::text {

inline constexpr std::string_view hex_alphabet = "0123456789abcdef";
inline constexpr std::string_view base64_alphabet =
    "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";

// Each digit of the alphabet stands for `width` bits (RFC 4648).
inline std::string bytes_to_digits(std::string_view bytes, std::string_view alphabet, int width) {
  std::string digits;
  digits.reserve(bytes.size() * 8 / static_cast<std::size_t>(width) + 3);
  unsigned bits = 0;
  int count = 0;
  for (const char byte : bytes) {
    bits = bits << 8 | static_cast<unsigned char>(byte);
    for (count += 8; count >= width; count -= width)
      digits += alphabet[(bits >> (count - width)) & (alphabet.size() - 1)];
  }
  if (count > 0) digits += alphabet[(bits << (width - count)) & (alphabet.size() - 1)];
  return digits;
}

inline std::optional<std::string> digits_to_bytes(std::string_view digits,
                                                  std::string_view alphabet, int width) {
  std::string bytes;
  bytes.reserve(digits.size() * static_cast<std::size_t>(width) / 8);
  std::size_t bits = 0;
  int count = 0;
  for (const char digit : digits) {
    const std::size_t value = alphabet.find(digit);
    if (value == std::string_view::npos) return std::nullopt;
    bits = bits << width | value;
    count += width;
    if (count < 8) continue;
    count -= 8;
    bytes += static_cast<char>(bits >> count);
  }
  return count < width ? std::optional(bytes) : std::nullopt;
}

inline std::string padded_base64(std::string_view bytes) {
  return bytes_to_digits(bytes, base64_alphabet, 6) + std::string((3 - bytes.size() % 3) % 3, '=');
}

}  // namespace lockstep::text
