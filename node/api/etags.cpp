#include "node/api/etags.hpp"

#include <array>
#include <charconv>

namespace lockstep::node {
namespace {

constexpr std::size_t cluster_digits = 16, index_digits = 20;
constexpr std::size_t longest_mark = cluster_digits + 3 + index_digits;

// For every answer, so without a library that formats. Its end.
char* write_mark(std::uint64_t cluster, std::uint64_t index, char* at) {
  for (std::size_t i = cluster_digits; i-- > 0; cluster >>= 4)
    at[i] = "0123456789abcdef"[cluster & 0xF];
  at += cluster_digits + std::string_view("-0-").copy(at + cluster_digits, 3);
  return std::to_chars(at, at + index_digits, index).ptr;
}

}  // namespace

std::string ETags::etag(std::uint64_t index) const {
  std::array<char, longest_mark + 2> text{'"'};
  char* const end = write_mark(cluster_.value(), index, &text[1]);
  *end = '"';
  return {text.data(), end + 1};
}

void ETags::append(std::uint64_t index, std::string& out) const {
  std::array<char, longest_mark> text{};
  out.append(text.data(), write_mark(cluster_.value(), index, text.data()));
}

std::optional<std::uint64_t> ETags::index_in(std::string_view text) const {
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
