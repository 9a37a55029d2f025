#include "node/config/json_bytes.hpp"

#include "core/text/base_encoding.hpp"
#include "core/text/json_escaper.hpp"
#include "node/config/value.hpp"

namespace lockstep::node {
namespace {

constexpr text::JsonEscaper answer_escaper("\b\f\n\r\t");  // the same spelling as dumped()

}  // namespace

std::size_t escaped_size(std::string_view text) { return answer_escaper.escaped_size(text); }

void append_escaped(std::string_view text, std::string& out) { answer_escaper.append(text, out); }

std::string base64(std::string_view bytes) { return text::padded_base64(bytes); }

std::optional<std::string> from_base64(std::string_view text) {
  if (text.size() % 4 != 0) return std::nullopt;
  const std::size_t padding = text.ends_with("==") ? 2 : text.ends_with("=") ? 1 : 0;
  text.remove_suffix(padding);
  // The bits after the last byte must be 0, so that the bytes have only one spelling.
  if (padding > 0 && text::base64_alphabet.find(text.back()) % (padding == 2 ? 16 : 4) != 0)
    return std::nullopt;
  return text::digits_to_bytes(text, text::base64_alphabet, 6);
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
