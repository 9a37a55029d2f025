#include "sim/hosted/programs/clients/encodings.hpp"

#include <fmt/format.h>

#include "sim/hosted/programs/clients/http_reply.hpp"
#include "sim/scenario/document.hpp"

namespace lockstep::sim::programs {
namespace {

constexpr std::string_view hex_alphabet = "0123456789abcdef";
constexpr std::string_view base64_alphabet =
    "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";

// Each digit of the alphabet stands for `width` bits (RFC 4648).
std::string bytes_to_digits(std::string_view bytes, std::string_view alphabet, int width) {
  std::string digits;
  unsigned bits = 0;
  int count = 0;
  for (const char byte : bytes) {
    bits = bits << 8 | static_cast<unsigned char>(byte);
    for (count += 8; count >= width; count -= width)
      digits += alphabet[(bits >> (count - width)) % alphabet.size()];
  }
  if (count > 0) digits += alphabet[(bits << (width - count)) % alphabet.size()];
  return digits;
}

std::optional<std::string> digits_to_bytes(std::string_view digits, std::string_view alphabet,
                                           int width) {
  std::string bytes;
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

}  // namespace

std::optional<std::string> encode_as(std::string_view encoding, std::string_view text) {
  if (encoding == "json") return Json(text).dump(-1, ' ', false, Json::error_handler_t::replace);
  if (encoding == "hex") return bytes_to_digits(text, hex_alphabet, 4);
  if (encoding == "base64")
    return bytes_to_digits(text, base64_alphabet, 6) + std::string((3 - text.size() % 3) % 3, '=');
  if (encoding != "url") return std::nullopt;
  std::string encoded;
  for (const char letter : text) {
    if (base64_alphabet.find(letter) < 62 || std::string_view("-._~").find(letter) < 4)
      encoded += letter;
    else
      encoded += fmt::format("%{:02X}", static_cast<unsigned char>(letter));
  }
  return encoded;
}

std::optional<std::string> decode_from(std::string_view encoding, std::string_view text) {
  if (encoding == "hex") return digits_to_bytes(in_lower_case(text), hex_alphabet, 4);
  if (encoding != "base64") return std::nullopt;
  return digits_to_bytes(text.substr(0, text.find_last_not_of('=') + 1), base64_alphabet, 6);
}

}  // namespace lockstep::sim::programs
