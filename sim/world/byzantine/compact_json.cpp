#include "sim/world/byzantine/compact_json.hpp"

#include <algorithm>
#include <array>
#include <cctype>
#include <cstdint>

namespace lockstep::byzantine {
namespace {

std::string_view leading_value(std::string_view json) {
  std::size_t end = 0;
  for (int depth = 0; end < json.size(); ++end) {
    const char c = json[end];
    if (c == '"') {
      end = std::min(json.find('"', end + 1), json.size() - 1);
    } else if (c == '{' || c == '[') {
      ++depth;
    } else if (c == '}' || c == ']' ? depth-- == 0 : c == ',' && depth == 0) {
      break;
    }
  }
  return json.substr(0, end);
}

// A fixed size lets the compiler test all characters at once.
constexpr std::size_t block_size = 16;
bool is_compact_block(const char* block) {
  std::uint8_t others = 0;
  for (std::size_t i = 0; i < block_size; ++i) {
    const auto c = static_cast<std::uint8_t>(block[i]);
    others |= static_cast<std::uint8_t>(c <= ' ') | static_cast<std::uint8_t>(c > '~') |
              static_cast<std::uint8_t>(c == '\\');
  }
  return others == 0;
}

}  // namespace

bool is_compact_json(std::string_view json) {
  for (; json.size() >= block_size; json.remove_prefix(block_size)) {
    if (!is_compact_block(json.data())) return false;
  }
  std::array<char, block_size> rest{};
  rest.fill('0');
  json.copy(rest.data(), json.size());
  return is_compact_block(rest.data());
}

bool is_plain_key(std::string_view key) {
  return !key.empty() && std::ranges::all_of(key, [](char c) {
    return std::isalnum(static_cast<unsigned char>(c)) != 0 || c == '_';
  });
}

// Without escapes, no string contains a quote, so a word between quotes before a colon is a key.
std::vector<std::string_view> members_named(std::string_view json, std::string_view key) {
  std::vector<std::string_view> values;
  for (std::size_t at = json.find(key, 1); at != json.npos; at = json.find(key, at + key.size())) {
    const std::string_view rest = json.substr(at + key.size());
    if (json[at - 1] == '"' && rest.starts_with("\":"))
      values.push_back(leading_value(rest.substr(2)));
  }
  return values;
}

}  // namespace lockstep::byzantine
