#include "node/config/json_bytes.hpp"

#include <algorithm>
#include <cstdint>

#include "core/text/json_escaper.hpp"
#include "node/config/value.hpp"

namespace lockstep::node {
namespace {

constexpr std::string_view letters =
    "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";

constexpr text::JsonEscaper answer_escaper("\b\f\n\r\t");  // the same spelling as dumped()

}  // namespace

std::size_t escaped_size(std::string_view text) { return answer_escaper.escaped_size(text); }

void append_escaped(std::string_view text, std::string& out) { answer_escaper.append(text, out); }

std::string base64(std::string_view bytes) {
  std::string text;
  text.reserve((bytes.size() + 2) / 3 * 4);
  for (std::size_t at = 0; at < bytes.size(); at += 3) {
    const std::size_t count = std::min<std::size_t>(3, bytes.size() - at);
    std::uint32_t group = 0;
    for (std::size_t i = 0; i < 3; ++i)
      group = group << 8 | (i < count ? static_cast<std::uint8_t>(bytes[at + i]) : 0U);
    for (std::size_t i = 0; i < 4; ++i)
      text += i <= count ? letters[group >> (18 - 6 * i) & 63] : '=';
  }
  return text;
}

std::optional<std::string> from_base64(std::string_view text) {
  if (text.size() % 4 != 0) return std::nullopt;
  const std::size_t padding = text.ends_with("==") ? 2 : text.ends_with("=") ? 1 : 0;
  text.remove_suffix(padding);
  std::string bytes;
  bytes.reserve(text.size() / 4 * 3 + 2);
  std::uint32_t group = 0;
  for (std::size_t i = 0; i < text.size(); ++i) {
    const std::size_t value = letters.find(text[i]);
    if (value == std::string_view::npos) return std::nullopt;
    group = group << 6 | static_cast<std::uint32_t>(value);
    // Of four letters the second ends the first byte.
    if (i % 4 != 0) bytes += static_cast<char>(group >> (6 - 2 * (i % 4)));
  }
  const std::uint32_t rest = padding == 2 ? group & 15 : padding == 1 ? group & 3 : 0;
  if (rest != 0) return std::nullopt;  // bits that no byte has: another text of the same bytes
  return bytes;
}

void put_bytes(Json& object, const std::string& name, const std::string& bytes) {
  const bool text = is_utf8(bytes);
  object.erase(text ? name + "_base64" : name);
  object[text ? name : name + "_base64"] = text ? bytes : base64(bytes);
}

std::optional<std::string> bytes_in(const Json& object, const std::string& name) {
  if (const auto text = object.find(name); text != object.end() && text->is_string())
    return text->get<std::string>();
  const auto encoded = object.find(name + "_base64");
  if (encoded == object.end() || !encoded->is_string()) return std::nullopt;
  return from_base64(encoded->get_ref<const std::string&>());
}

}  // namespace lockstep::node
