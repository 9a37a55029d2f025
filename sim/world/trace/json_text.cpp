#include "sim/world/trace/json_text.hpp"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "core/text/json_escaper.hpp"
#include "core/text/saved_text.hpp"

namespace lockstep::sim {

void append_json(fmt::memory_buffer& out, std::string_view text, Inside inside) {
  static constexpr text::JsonEscaper for_file("\n\r\t", "\x7F"), for_html("\n\r\t", "\x7F<");
  const text::JsonEscaper& escaper = inside == Inside::html ? for_html : for_file;
  const std::size_t begin = out.size();
  out.resize(begin + text.size() * text::JsonEscaper::write_size + 2);
  char* next = out.data() + begin;
  *next++ = '"';
  for (std::size_t i = 0, valid_end = 0; i < text.size(); ++i) {
    if (static_cast<unsigned char>(text[i]) >= 0x80 && i >= valid_end) [[unlikely]] {
      valid_end = i + std::min(text::first_bad_utf8(text.substr(i)), text.size() - i);
      if (valid_end == i) {
        next = std::copy_n("\\ufffd", 6, next);
        continue;
      }
    }
    next = escaper.write(text[i], next);
  }
  *next++ = '"';
  out.resize(static_cast<std::size_t>(next - out.data()));
}

std::string json_text(const nlohmann::ordered_json& value, int indent) {
  return value.dump(indent, ' ', false, nlohmann::ordered_json::error_handler_t::replace);
}

}  // namespace lockstep::sim
