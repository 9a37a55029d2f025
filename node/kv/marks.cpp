#include "node/kv/marks.hpp"

#include <array>
#include <charconv>

namespace lockstep::node {

// For every answer, so without a library that formats.
void Marks::append(std::uint64_t index, std::string& out) const {
  constexpr std::size_t digits = 16;
  std::array<char, digits + 3 + 20> text{};
  for (std::size_t i = 0; i < digits; ++i)
    text[i] = "0123456789abcdef"[(cluster_.value() >> (4 * (digits - 1 - i))) & 0xF];
  std::string_view("-0-").copy(&text[digits], 3);
  out.append(text.data(), std::to_chars(&text[digits + 3], text.data() + text.size(), index).ptr);
}

std::optional<std::uint64_t> Marks::index_in(std::string_view text) const {
  if (text.size() >= 2 && text.starts_with('"') && text.ends_with('"'))
    text = text.substr(1, text.size() - 2);
  const char* at = text.data();
  const char* const end = at + text.size();
  std::array<std::uint64_t, 3> parts{};
  for (std::size_t i = 0; i < parts.size(); ++i) {
    if (i > 0 && (at == end || *at++ != '-')) return std::nullopt;
    const auto read = std::from_chars(at, end, parts[i], i == 0 ? 16 : 10);
    if (read.ec != std::errc()) return std::nullopt;
    at = read.ptr;
  }
  if (at != end) return std::nullopt;
  // Revision 0 would be that of every absent key.
  return parts[0] == cluster_.value() && parts[1] == 0 && parts[2] != 0 ? parts[2] : foreign;
}

}  // namespace lockstep::node
