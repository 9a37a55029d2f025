#include "core/text/one_line.hpp"

namespace lockstep::text {

std::string one_line(std::string_view text) {
  constexpr std::string_view hexadecimal = "0123456789abcdef";
  std::string line;
  // U+0080 to U+009F take two bytes.
  const auto begins_c1 = [text](std::size_t at) {
    return text[at] == '\xC2' && at + 1 < text.size() &&
           (static_cast<unsigned char>(text[at + 1]) & 0xE0) == 0x80;
  };
  for (std::size_t at = 0; at < text.size(); ++at) {
    const char c = text[at];
    const auto byte = static_cast<unsigned char>(c);
    if (byte < 0x20 || byte == 0x7F || begins_c1(at) || (at > 0 && begins_c1(at - 1))) {
      line += {'\\', 'x', hexadecimal[byte >> 4], hexadecimal[byte & 15]};
    } else {
      line += c;
    }
  }
  return line;
}

std::string_view beginning_of(std::string_view text, std::size_t most_bytes) {
  std::string_view shown = text.substr(0, most_bytes);
  while (shown.size() < text.size() && !shown.empty() &&
         (static_cast<unsigned char>(text[shown.size()]) & 0xC0) == 0x80)
    shown.remove_suffix(1);
  return shown;
}

}  // namespace lockstep::text
