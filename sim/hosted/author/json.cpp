#include "sim/hosted/author/json.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <charconv>

#include "core/text/one_line.hpp"
#include "core/text/parse_number.hpp"
#include "core/text/saved_text.hpp"
#include "sim/scenario/units.hpp"

namespace lockstep::author {
namespace {

using Kind = JsonTree::Kind;

std::optional<std::uint64_t> whole_number(std::string_view digits, std::uint64_t most) {
  const auto number = text::parse_number<std::uint64_t>(digits);
  return number && *number <= most ? number : std::nullopt;
}

}  // namespace

[[gnu::noinline, gnu::flatten]] void JsonWriter::flush() {
  out_.append(buffer_.data(), std::exchange(used_, 0));
}

void JsonWriter::put_slowly(std::string_view a, std::string_view b, std::string_view c) {
  flush();
  out_.append(a).append(b).append(c);
}

void JsonWriter::close(char bracket) {
  char& last = used_ > 0 ? buffer_[used_ - 1] : out_.back();
  if (last != ',') return put({&bracket, 1});
  last = bracket;
}

[[gnu::flatten]] void JsonWriter::number(std::uint64_t value) {
  constexpr std::size_t most_digits = 20;
  if (used_ + most_digits > buffer_.size()) flush();
  char* const place = &buffer_[used_];
  used_ += static_cast<std::size_t>(std::to_chars(place, place + most_digits, value).ptr - place);
}

void JsonWriter::number(std::int64_t value) {
  const auto bits = static_cast<std::uint64_t>(value);
  if (value < 0) put("-");
  number(value < 0 ? 0 - bits : bits);
}

void JsonWriter::ratio(Ratio value) {
  string(fmt::format("{}/{}", value.numerator, value.denominator));
}

void JsonWriter::string(std::string_view value) {
  if (value.empty()) return put("\"\"");
  if (std::all_of(value.begin(), value.end(), [](char c) { return is_plain_character(c); }))
    return put("\"", value, "\"");
  if (text::is_utf8(value)) return put(hosted::json_string(value));
  list(std::vector<std::uint8_t>(value.begin(), value.end()));
}

[[gnu::flatten]] void JsonWriter::hex(std::span<const std::uint8_t> bytes) {
  static constexpr auto pairs = [] {
    constexpr std::string_view digits = "0123456789abcdef";
    std::array<std::array<char, 2>, 256> table{};
    for (std::size_t i = 0; i < table.size(); ++i) table[i] = {digits[i >> 4], digits[i & 15]};
    return table;
  }();
  static constexpr std::array<std::uint8_t, 56> padding{};
  if (std::equal(bytes.begin() + 8, bytes.end(), padding.begin(), padding.end()))
    bytes = bytes.first(8);
  put("\"");
  for (const std::uint8_t byte : bytes) put({pairs[byte].data(), 2});
  put("\"");
}

void write_text(std::string_view value, std::string& out) {
  JsonWriter writer(out);
  writer.string(value);
  writer.flush();
}

void write_hex(std::span<const std::uint8_t> bytes, std::string& out) {
  JsonWriter writer(out);
  writer.hex(bytes);
  writer.flush();
}

void begin_item(std::string& out) {
  if (out.back() != '[' && out.back() != '{') out += ',';
}

void begin_member(std::string_view key, std::string& out) {
  begin_item(out);
  out += '"';
  out += key;
  out += '"';
  out += ':';
}

Mismatch::Mismatch(const JsonTree& found, std::string_view expected)
    : std::runtime_error(text::one_line(fmt::format("{}{}expected {}, but found {}", found.key,
                                                    found.key.empty() ? "" : ": ", expected,
                                                    text::beginning_of(found.dump(), 60)))) {}

JsonTree parse_json(std::string_view json) {
  if (auto tree = JsonTree::parse(json)) return *std::move(tree);
  throw std::runtime_error(
      fmt::format("a value is not JSON, or is nested deeper than {} levels", JsonTree::max_depth));
}

bool read_bool(const JsonTree& json) {
  if (json.kind != Kind::truth) throw Mismatch(json, "true or false");
  return json.scalar == "true";
}

std::int64_t read_signed(const JsonTree& json, std::int64_t most) {
  const auto number = json.integer();
  if (number && *number >= -most - 1 && *number <= most) return *number;
  throw Mismatch(json, fmt::format("an integer from {} to {}", -most - 1, most));
}

std::uint64_t read_unsigned(const JsonTree& json, std::uint64_t most) {
  const auto number = whole_number(json.scalar, most);
  if (json.kind == Kind::number && number) return *number;
  throw Mismatch(json, fmt::format("an integer from 0 to {}", most));
}

std::string read_text(const JsonTree& json) {
  if (json.kind == Kind::text) return json.scalar;
  if (json.kind != Kind::list) throw Mismatch(json, "a string");
  std::string bytes;
  for (const JsonTree& byte : json.items) bytes += static_cast<char>(read_unsigned(byte, 255));
  return bytes;
}

bool decode_hex(std::string_view digits, std::span<std::uint8_t> bytes) {
  static constexpr auto values = [] {
    std::array<std::uint8_t, 256> table{};
    table.fill(16);
    for (const char* alphabet : {"0123456789abcdef", "0123456789ABCDEF"}) {
      for (std::uint8_t i = 0; i < 16; ++i) table[static_cast<std::uint8_t>(alphabet[i])] = i;
    }
    return table;
  }();
  if (digits.size() % 2 != 0 || digits.size() > 2 * bytes.size()) return false;
  std::fill(bytes.begin(), bytes.end(), 0);
  unsigned all = 0;
#pragma GCC unroll 8
  for (std::size_t i = 0; i < digits.size() / 2; ++i) {
    const unsigned high = values[static_cast<std::uint8_t>(digits[2 * i])];
    const unsigned low = values[static_cast<std::uint8_t>(digits[2 * i + 1])];
    all |= high | low;
    bytes[i] = static_cast<std::uint8_t>(high << 4 | low);
  }
  return all <= 15;
}

void read_hex(const JsonTree& json, std::span<std::uint8_t> bytes) {
  if (json.kind != Kind::text || !decode_hex(json.scalar, bytes))
    throw Mismatch(json, fmt::format("up to {} bytes in hexadecimal", bytes.size()));
}

NodeId read_node(const JsonTree& json) {
  const std::string_view name = json.scalar;
  const auto number = whole_number(name.substr(name.starts_with('n') ? 1 : 0), UINT32_MAX);
  if (!number) throw Mismatch(json, R"(a node such as "n1")");
  return NodeId(static_cast<std::uint32_t>(*number));
}

Duration read_duration(const JsonTree& json) {
  if (const auto ns = json.integer()) return Duration(*ns);
  if (const auto duration = parse_duration(json.scalar)) return *duration;
  throw Mismatch(json, R"(a duration such as "100 ms")");
}

Ratio read_ratio(const JsonTree& json) {
  // A fraction is kept as written, so that it arrives as it was sent.
  const std::string_view written = json.scalar;
  if (const std::size_t slash = written.find('/'); slash != std::string_view::npos) {
    const std::uint64_t below = whole_number(written.substr(slash + 1), UINT32_MAX).value_or(0);
    const auto above = whole_number(written.substr(0, slash), below);
    if (above && below > 0)
      return {static_cast<std::uint32_t>(*above), static_cast<std::uint32_t>(below)};
  }
  if (const auto ratio = sim::parse_ratio(written)) return *ratio;
  throw Mismatch(json, R"(a probability such as "1/10")");
}

std::size_t read_choice(const JsonTree& json, const std::vector<std::string>& names) {
  const auto found = std::find(names.begin(), names.end(), json.scalar);
  if (found == names.end()) throw Mismatch(json, fmt::format("one of {}", fmt::join(names, ", ")));
  return static_cast<std::size_t>(found - names.begin());
}

const std::vector<JsonTree>& read_list(const JsonTree& json, std::optional<std::size_t> size) {
  if (json.kind != Kind::list) throw Mismatch(json, "a list");
  if (size && json.items.size() != *size) throw Mismatch(json, fmt::format("{} items", *size));
  return json.items;
}

const std::vector<JsonTree>& read_object(const JsonTree& json) {
  if (json.kind != Kind::object) throw Mismatch(json, "an object");
  return json.items;
}

}  // namespace lockstep::author
