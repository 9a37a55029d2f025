#include "core/text/json_reader.hpp"

#include <algorithm>
#include <bit>

#include "core/text/saved_text.hpp"

namespace lockstep::text {
namespace {

bool is_number_digit(char c) { return c >= '0' && c <= '9'; }
bool is_word_letter(char c) {
  return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || is_number_digit(c) || c == '_';
}
bool continues_character(char c) { return (static_cast<unsigned char>(c) & 0xC0) == 0x80; }

// Returns false if the key is there already. In one ascending list, the insertions for a large
// object would take quadratic time. The list therefore has an ascending run for each bit of its
// size from `short_run` upwards, longest first, and one for the rest.
bool insert_key(std::vector<std::string_view>& keys, std::string_view key) {
  constexpr std::size_t short_run = 64;
  auto run = keys.begin();
  for (std::size_t left = keys.size(); left >= short_run; left -= std::bit_floor(left)) {
    const auto end = run + static_cast<std::ptrdiff_t>(std::bit_floor(left));
    if (std::binary_search(run, end, key)) return false;
    run = end;
  }
  const auto place = std::lower_bound(run, keys.end(), key);
  if (place != keys.end() && *place == key) return false;
  keys.insert(place, key);
  for (std::size_t length = short_run; keys.size() % (2 * length) == 0; length *= 2) {
    const auto half = static_cast<std::ptrdiff_t>(length);
    std::inplace_merge(keys.end() - 2 * half, keys.end() - half, keys.end());
  }
  return true;
}

constexpr LookAlike look_alikes[] = {
    {"\u201C", "U+201C", "a curly quote", "; type a plain \""},
    {"\u201D", "U+201D", "a curly quote", "; type a plain \""},
    {"\u201E", "U+201E", "a low quote", "; type a plain \""},
    {"\u00AB", "U+00AB", "an angle quote", "; type a plain \""},
    {"\u00BB", "U+00BB", "an angle quote", "; type a plain \""},
    {"\u2018", "U+2018", "a curly quote", "; type a plain \""},
    {"\u2019", "U+2019", "a curly quote", "; type a plain \""},
    {"\u00A0", "U+00A0", "a no-break space", "; type a plain one"},
    {"\u202F", "U+202F", "a no-break space", "; type a plain one"},
    {"\u200B", "U+200B", "an invisible space", "; remove it"},
    {"\uFEFF", "U+FEFF", "a byte order mark", " that is not at the beginning; remove it"},
    {"\u3000", "U+3000", "a wide space", "; type a plain one"},
    {"\uFF02", "U+FF02", "a wide quote", "; type a plain \""},
    {"\uFF0C", "U+FF0C", "a wide comma", "; type a plain one"},
    {"\uFF1A", "U+FF1A", "a wide colon", "; type a plain one"},
    {"\u2212", "U+2212", "a minus sign", "; type a plain -"},
    {"\u2013", "U+2013", "a dash", "; type a plain -"}};

}  // namespace

const LookAlike* look_alike(std::string_view character) {
  const auto known = std::find_if(std::begin(look_alikes), std::end(look_alikes),
                                  [&](const LookAlike& one) { return one.character == character; });
  return known == std::end(look_alikes) ? nullptr : known;
}

Position position_after(std::string_view text, Position from) {
  for (const char c : text) {
    if (c == '\n') {
      ++from.line;
      from.column = 1;
    } else if (!continues_character(c)) {
      ++from.column;
    }
  }
  return from;
}

// REQUIRES: not before the last offset that was asked for.
Position JsonReader::position_of(std::size_t offset) {
  position_ = position_after(text_.substr(counted_, offset - counted_), position_);
  counted_ = offset;
  return position_;
}

std::string_view JsonReader::word() const {
  std::size_t end = at_;
  while (end < text_.size() && is_word_letter(text_[end])) ++end;
  return text_.substr(at_, end - at_);
}

bool JsonReader::fail(Kind kind, std::size_t offset) {
  std::size_t end = std::min(offset + 1, text_.size());
  while (end < text_.size() && continues_character(text_[end])) ++end;
  const std::string_view found =
      kind == Kind::unknown_word ? word() : text_.substr(offset, end - offset);
  flaw_ = JsonFlaw{kind, expected_, position_of(offset), place_, offset, found};
  return false;
}

bool JsonReader::next() {
  if (flaw_ || !skip_blanks()) return false;
  if (expected_ == Expected::colon) {
    if (peek() != ':') return fail(Kind::unexpected);
    ++at_;
    expected_ = Expected::value;
    return skip_blanks() && value();
  }
  if (levels_.empty()) {
    if (expected_ == Expected::value) return value();
    return done() ? false : fail(Kind::unexpected);
  }
  const bool object = levels_.back().object;
  const char end = object ? '}' : ']';
  if (peek() == end) return close();
  if (expected_ == Expected::comma) {
    if (peek() != ',') return fail(Kind::unexpected);
    ++at_;
    expected_ = object ? Expected::key : Expected::value;
    if (!skip_blanks()) return false;
    if (peek() == end) return fail(Kind::extra_comma);
  }
  return object ? key() : value();
}

// Then the next part begins here, and place_ says where.
bool JsonReader::skip_blanks() {
  for (;;) {
    while (!done() && (peek() == ' ' || peek() == '\n' || peek() == '\r' || peek() == '\t')) ++at_;
    if (peek() != '/' || !(starts("//") || starts("/*"))) break;
    if (!skip_comment()) return false;
  }
  place_ = position_of(at_);
  return true;
}

bool JsonReader::skip_comment() {
  if (starts("//")) {
    const std::string_view ends = rules_.return_ends_comment ? "\r\n" : "\n";
    at_ = std::min(text_.find_first_of(ends, at_), text_.size());
    return true;
  }
  const std::size_t end = text_.find("*/", at_ + 2);
  if (end == std::string_view::npos) {
    place_ = position_of(at_);
    return fail(Kind::open_comment);
  }
  at_ = end + 2;
  return true;
}

bool JsonReader::value() {
  if (++values_ > rules_.values) return fail(Kind::too_many_values);
  switch (peek()) {
    case '{': return open(true);
    case '[': return open(false);
    case '"': return string() && ended_value(JsonPart::text);
    default: return peek() == '-' || is_number_digit(peek()) ? number() : literal();
  }
}

bool JsonReader::ended_value(JsonPart part) {
  part_ = part;
  expected_ = levels_.empty() ? Expected::nothing : Expected::comma;
  return true;
}

bool JsonReader::open(bool object) {
  if (levels_.size() >= rules_.depth) return fail(Kind::too_deep);
  ++at_;
  levels_.push_back({object, {}});
  part_ = object ? JsonPart::object : JsonPart::list;
  expected_ = object ? Expected::key : Expected::value;
  return true;
}

bool JsonReader::close() {
  ++at_;
  levels_.pop_back();
  return ended_value(JsonPart::end);
}

bool JsonReader::key() {
  if (peek() != '"') return fail(Kind::unexpected);
  if (!string()) return false;
  part_ = JsonPart::key;
  expected_ = Expected::colon;
  if (read_.data() == unescaped_.data()) read_ = unescaped_keys_.emplace_back(read_);
  repeated_ = !insert_key(levels_.back().keys, read_);
  return true;
}

bool JsonReader::string() {
  const std::size_t start = at_++;
  std::size_t from = at_;  // what is before that is in unescaped_
  unescaped_.clear();
  for (;;) {
    while (!done() && text_[at_] != '"' && text_[at_] != '\\' &&
           static_cast<unsigned char>(text_[at_]) >= 0x20)
      ++at_;
    const std::size_t bad = first_bad_utf8(text_.substr(from, at_ - from));
    if (bad != std::string_view::npos) return fail(Kind::not_utf8, from + bad);
    if (done() || text_[at_] == '\n') return fail(Kind::open_text, start);
    if (text_[at_] == '"') break;
    if (text_[at_] != '\\') return fail(Kind::control_character);
    unescaped_.append(text_, from, at_ - from);
    if (!escape()) return false;
    from = at_;
  }
  read_ = text_.substr(start + 1, at_ - start - 1);
  if (from > start + 1) read_ = unescaped_.append(text_, from, at_ - from);
  ++at_;
  return true;
}

bool JsonReader::escape() {
  constexpr std::string_view letters = "\"\\/bfnrt", meant = "\"\\/\b\f\n\r\t";
  const std::size_t start = at_++;
  if (peek() != 'u') {
    const std::size_t which = letters.find(peek());
    if (which == std::string_view::npos) return fail(Kind::bad_escape, start);
    unescaped_ += meant[which];
    ++at_;
    return true;
  }
  ++at_;
  const auto first = unit();
  if (!first) return false;
  std::uint32_t code = *first;
  if (code >= 0xD800 && code < 0xE000) {
    if (code >= 0xDC00 || !starts("\\u")) return fail(Kind::half_pair, start);
    at_ += 2;
    const auto second = unit();
    if (!second) return false;
    if (*second < 0xDC00 || *second >= 0xE000) return fail(Kind::half_pair, start);
    code = 0x10000 + ((code - 0xD800) << 10) + (*second - 0xDC00);
  }
  append_character(code, unescaped_);
  return true;
}

// Four hexadecimal digits.
std::optional<std::uint32_t> JsonReader::unit() {
  std::uint32_t value = 0;
  for (int i = 0; i < 4; ++i, ++at_) {
    const char c = peek(), small = static_cast<char>(c | 0x20);
    const bool letter = small >= 'a' && small <= 'f';
    if (!letter && !is_number_digit(c)) {
      fail(Kind::bad_hex_digit);
      return std::nullopt;
    }
    value = value * 16 + static_cast<std::uint32_t>(letter ? small - 'a' + 10 : c - '0');
  }
  return value;
}

bool JsonReader::digits() {
  if (!is_number_digit(peek())) return fail(Kind::no_digit);
  while (is_number_digit(peek())) ++at_;
  return true;
}

bool JsonReader::number() {
  const std::size_t start = at_;
  if (peek() == '-') ++at_;
  const bool zero = peek() == '0';
  const std::size_t first = at_;
  if (!digits()) return false;
  if (zero && at_ > first + 1) return fail(Kind::leading_zero, start);
  if (peek() == '.' && (++at_, !digits())) return false;
  if (peek() == 'e' || peek() == 'E') {
    ++at_;
    if (peek() == '+' || peek() == '-') ++at_;
    if (!digits()) return false;
  }
  if (is_word_letter(peek())) return fail(Kind::glued_number, start);
  read_ = text_.substr(start, at_ - start);
  return ended_value(JsonPart::number);
}

bool JsonReader::literal() {
  read_ = word();
  if (read_.empty()) return fail(Kind::unexpected);
  if (read_ != "true" && read_ != "false" && read_ != "null") return fail(Kind::unknown_word);
  at_ += read_.size();
  return ended_value(read_ == "null" ? JsonPart::null : JsonPart::truth);
}

}  // namespace lockstep::text
