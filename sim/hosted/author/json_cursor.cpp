#include "sim/hosted/author/json_cursor.hpp"

#include <algorithm>
#include <charconv>
#include <utility>

namespace lockstep::author {

void JsonCursor::fail() {
  failed_ = true;
  rest_ = {};
}

bool JsonCursor::skip(std::string_view text) {
  if (rest_.size() < text.size() || !std::equal(text.begin(), text.end(), rest_.begin()))
    return false;
  rest_.remove_prefix(text.size());
  return true;
}

void JsonCursor::expect(std::string_view text) {
  if (!skip(text)) fail();
}

[[gnu::flatten]] void JsonCursor::open(char bracket) {
  expect({&bracket, 1});
  if (++depth_ >= JsonTree::max_depth) fail();
  first_ = true;
}

[[gnu::flatten]] void JsonCursor::close(char bracket) {
  expect({&bracket, 1});
  --depth_;
  first_ = false;
}

bool JsonCursor::next_item() {
  return std::exchange(first_, false) ? !failed_ && !rest_.starts_with(']') : skip(",");
}

[[gnu::flatten]] void JsonCursor::member(std::string_view key) {
  if (!std::exchange(first_, false)) expect(",");
  expect("\"");
  expect(key);
  expect("\":");
}

std::uint64_t JsonCursor::number(std::uint64_t most) {
  if (skip("0")) return 0;
  std::uint64_t value = 0;
  const auto [stop, error] = std::from_chars(rest_.data(), rest_.data() + rest_.size(), value);
  rest_.remove_prefix(static_cast<std::size_t>(stop - rest_.data()));
  if (error != std::errc() || value > most) fail();
  return value;
}

std::string_view JsonCursor::quoted() {
  expect("\"");
  const std::string_view text = rest_.substr(0, rest_.find('"'));
  rest_.remove_prefix(text.size());
  expect("\"");
  return text;
}

std::string_view JsonCursor::plain_text() {
  const std::string_view text = quoted();
  if (std::any_of(text.begin(), text.end(), [](char c) { return c < ' ' || c > '~' || c == '\\'; }))
    fail();
  return text;
}

}  // namespace lockstep::author
