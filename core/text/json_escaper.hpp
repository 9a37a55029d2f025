// Escapes the content of a JSON string. JSON allows several spellings of a character, and digests
// and stored files depend on the spelling, so each user chooses one. UTF-8 is not validated.
#pragma once

#include <array>
#include <cstdint>
#include <cstring>
#include <string>
#include <string_view>

namespace lockstep::text {

class JsonEscaper {
 public:
  // `short_forms` has those of \b, \f, \n, \r and \t that are written in that form. Other control
  // characters, and the ASCII characters in `also_escaped`, are written as \u00XX.
  explicit constexpr JsonEscaper(std::string_view short_forms, std::string_view also_escaped = {}) {
    constexpr std::string_view hex = "0123456789abcdef";
    const auto numeric = [&](std::size_t byte) {
      return Escape{{'\\', 'u', '0', '0', hex[byte / 16], hex[byte % 16]}, 6};
    };
    for (std::size_t byte = 0; byte < table_.size(); ++byte)
      table_[byte] = byte < ' ' ? numeric(byte) : Escape{{static_cast<char>(byte)}, 1};
    for (const char c : also_escaped) table_[index(c)] = numeric(index(c));
    for (const char c : {'"', '\\'}) table_[index(c)] = {{'\\', c}, 2};
    for (const char c : short_forms) table_[index(c)] = {{'\\', "btnvfr"[c - '\b']}, 2};
  }

  [[nodiscard]] std::size_t escaped_size(std::string_view text) const {
    std::size_t size = 0;
    for (const char c : text) size += table_[index(c)].size;
    return size;
  }

  // Returns the end of the character's spelling. `out` needs space for `write_size` bytes, because
  // copying a whole entry of the table avoids a branch.
  static constexpr std::size_t write_size = 8;
  [[nodiscard]] char* write(char c, char* out) const {
    const Escape& escape = table_[index(c)];
    std::memcpy(out, &escape, write_size);
    return out + escape.size;
  }

  void append(std::string_view text, std::string& out) const {
    const std::size_t begin = out.size(), size = escaped_size(text);
    if (size == text.size()) {
      out += text;
      return;
    }
    out.resize(begin + size + write_size);
    char* next = out.data() + begin;
    for (const char c : text) next = write(c, next);
    out.resize(begin + size);
  }

 private:
  struct Escape {
    std::array<char, write_size - 1> text;
    std::uint8_t size;
  };
  static constexpr std::size_t index(char c) { return static_cast<std::uint8_t>(c); }

  std::array<Escape, 256> table_{};
};

}  // namespace lockstep::text
