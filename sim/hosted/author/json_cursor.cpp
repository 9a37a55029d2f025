#include "sim/hosted/author/json_cursor.hpp"

#include <algorithm>
#include <utility>

namespace lockstep::author {

void JsonCursor::fail() {
  failed_ = true;
  rest_ = {};
}

bool JsonCursor::next_item() {
  return std::exchange(first_, false) ? !failed_ && !rest_.starts_with(']') : skip(",");
}

[[gnu::flatten]] void JsonCursor::string(std::string& value) {
  value.clear();
  value.append(plain_text());
}

void JsonCursor::string(Bytes& value) { value = plain_text(); }

[[gnu::flatten]] void JsonCursor::hexadecimal(std::span<std::uint8_t> bytes) {
  // A simulated signature has this many digits, so its end need not be searched.
  constexpr std::size_t usual = 16;
  if (rest_.size() > usual + 1 && rest_[0] == '"' && rest_[usual + 1] == '"' &&
      decode_hex({rest_.data() + 1, usual}, bytes))
    return rest_.remove_prefix(usual + 2);
  if (!decode_hex(quoted(), bytes)) fail();
}

std::size_t JsonCursor::choice(const std::vector<std::string>& (*names)()) {
  const std::vector<std::string>& all = names();
  const auto found = std::find(all.begin(), all.end(), plain_text());
  if (found != all.end()) return static_cast<std::size_t>(found - all.begin());
  fail();
  return 0;
}

std::int64_t JsonCursor::signed_number(std::int64_t most) {
  const auto limit = static_cast<std::uint64_t>(most);
  return static_cast<std::int64_t>(skip("-") ? 0 - number(limit + 1) : number(limit));
}

std::uint64_t JsonCursor::number(std::uint64_t most) {
  // Most numbers have one digit.
  if (rest_.size() > 1 && (rest_[1] == ',' || rest_[1] == '}')) {
    if (const auto digit = static_cast<unsigned>(rest_[0] - '0'); digit <= 9 && digit <= most) {
      rest_.remove_prefix(1);
      return digit;
    }
  }
  if (skip("0")) return 0;
  std::uint64_t value = 0;
  const char *next = rest_.data(), *const end = next + rest_.size();
  for (unsigned digit = 0; next != end && (digit = static_cast<unsigned>(*next - '0')) <= 9;
       ++next) {
    if (value >= UINT64_MAX / 10 && value > (UINT64_MAX - digit) / 10) break;
    value = value * 10 + digit;
  }
  // After an overflow, the next expected character is not there.
  const bool valid = next != rest_.data() && value <= most;
  rest_ = {next, end};
  if (!valid) fail();
  return value;
}

[[gnu::flatten]] std::string_view JsonCursor::quoted() {
  expect("\"");
  const std::string_view text = rest_.substr(0, rest_.find('"'));
  rest_.remove_prefix(text.size());
  expect("\"");
  return text;
}

std::string_view JsonCursor::plain_text() {
  expect("\"");
  std::size_t size = 0;
  while (size < rest_.size() && is_plain_character(rest_[size])) ++size;
  const std::string_view text(rest_.data(), size);
  rest_.remove_prefix(size);
  expect("\"");
  return text;
}

}  // namespace lockstep::author
