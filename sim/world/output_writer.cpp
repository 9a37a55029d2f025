#include "sim/world/output_writer.hpp"

#include "core/text/one_line.hpp"
#include "core/text/saved_text.hpp"
#include "sim/base/json_tree.hpp"

namespace lockstep::sim {
namespace {

void append_two_hex_digits(char byte, std::string& out) {
  constexpr std::string_view digits = "0123456789abcdef";
  out += digits[static_cast<unsigned char>(byte) / 16];
  out += digits[static_cast<unsigned char>(byte) % 16];
}

}  // namespace

void OutputWriter::begin_named(std::string_view name) {
  out_ += R"({"type":)" + hosted::json_string(name) + R"(,"body":)";
}

void OutputWriter::begin_field(bool is_first, std::string_view name) {
  out_ += is_first ? '{' : is_json_ ? ',' : ' ';
  out_ += is_json_ ? hosted::json_string(name) + ':' : text::one_line(name) + '=';
}

void OutputWriter::put_word(std::string_view word) {
  if (is_json_) return put_string(word);
  out_ += word;
}

void OutputWriter::put_hex(std::span<const std::uint8_t> bytes) {
  std::string digits;
  for (const std::uint8_t byte : bytes) append_two_hex_digits(static_cast<char>(byte), digits);
  put_word(digits);
}

void OutputWriter::put_string(std::string_view bytes) {
  if (is_json_ && text::is_utf8(bytes)) {
    out_ += hosted::json_string(bytes);
    return;
  }
  out_ += is_json_ ? R"({"hex":")" : "\"";
  for (const char byte : bytes) {
    if (is_json_) {
      append_two_hex_digits(byte, out_);
    } else if (byte < ' ' || byte > '~') {
      append_two_hex_digits(byte, out_ += "\\x");
    } else {
      if (byte == '"' || byte == '\\') out_ += '\\';
      out_ += byte;
    }
  }
  out_ += is_json_ ? "\"}" : "\"";
}

void OutputWriter::put_payload(const hosted::Payload& payload) {
  if (is_json_) {
    begin_named(payload.type);
    out_ += payload.body;
    out_ += '}';
    return;
  }
  out_ += text::one_line(payload.type);
  if (payload.body == "{}") return;
  if (const auto body = hosted::JsonTree::parse(payload.body)) return put_as_text(*body);
  put_string(payload.body);
}

void OutputWriter::put_as_text(const hosted::JsonTree& tree) {
  using Kind = hosted::JsonTree::Kind;
  if (tree.kind == Kind::text) return put_string(tree.scalar);
  if (tree.kind == Kind::null) return put_word("none");
  if (tree.kind != Kind::object && tree.kind != Kind::list) return put_word(tree.scalar);
  const bool is_object = tree.kind == Kind::object;
  out_ += is_object ? '{' : '[';
  for (const hosted::JsonTree& item : tree.items) {
    if (&item != tree.items.data()) out_ += ' ';
    if (is_object) out_ += text::one_line(item.key) + '=';
    put_as_text(item);
  }
  out_ += is_object ? '}' : ']';
}

}  // namespace lockstep::sim
