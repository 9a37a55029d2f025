#include "sim/hosted/programs/clients/encodings.hpp"

#include <fmt/format.h>

#include "core/text/base_encoding.hpp"
#include "sim/hosted/programs/clients/http_reply.hpp"
#include "sim/scenario/document.hpp"

namespace lockstep::sim::programs {

std::optional<std::string> encode_as(std::string_view encoding, std::string_view text) {
  if (encoding == "json") return Json(text).dump(-1, ' ', false, Json::error_handler_t::replace);
  if (encoding == "hex") return text::bytes_to_digits(text, text::hex_alphabet, 4);
  if (encoding == "base64") return text::padded_base64(text);
  if (encoding != "url") return std::nullopt;
  std::string encoded;
  for (const char letter : text) {
    if (text::base64_alphabet.find(letter) < 62 || std::string_view("-._~").find(letter) < 4)
      encoded += letter;
    else
      encoded += fmt::format("%{:02X}", static_cast<unsigned char>(letter));
  }
  return encoded;
}

std::optional<std::string> decode_from(std::string_view encoding, std::string_view text) {
  if (encoding == "hex") return text::digits_to_bytes(in_lower_case(text), text::hex_alphabet, 4);
  if (encoding != "base64") return std::nullopt;
  return text::digits_to_bytes(text.substr(0, text.find_last_not_of('=') + 1),
                               text::base64_alphabet, 6);
}

}  // namespace lockstep::sim::programs
