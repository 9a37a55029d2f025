#include "core/journal/format.hpp"

#include <algorithm>
#include <bit>
#include <charconv>
#include <cstring>

#include "core/wire/codec.hpp"

namespace lockstep::journal {
namespace {

static_assert(std::endian::native == std::endian::little);
constexpr std::size_t longest_number = 10;

void store_length(char* at, std::size_t length) {
  const auto narrow = static_cast<std::uint32_t>(length);
  std::memcpy(at, &narrow, length_bytes);
}

// Writes a varint and returns its end. Times, tags and digests are long numbers, so this function
// writes eight bytes at once. It may overwrite `longest_number` bytes.
[[gnu::always_inline]] inline char* put_number(char* at, std::uint64_t value) {
  if (value < 0x80) {
    *at = static_cast<char>(value);
    return at + 1;
  }
  // Spreads the low 56 bits over eight bytes, seven bits in each.
  std::uint64_t word = (value & 0x0FFF'FFFF) | (value & 0x00FF'FFFF'F000'0000) << 4;
  word = (word & 0x0000'3FFF'0000'3FFF) | (word & 0x0FFF'C000'0FFF'C000) << 2;
  word = (word & 0x007F'007F'007F'007F) | (word & 0x3F80'3F80'3F80'3F80) << 1;
  const auto bytes = static_cast<unsigned>(std::bit_width(value) + 6) / 7;
  word |= 0x8080'8080'8080'8080 >> 8 * (9 - std::min(bytes, 9U));  // "more bytes follow"
  std::memcpy(at, &word, sizeof word);
  at[8] = static_cast<char>(value >> 56);  // bit 63 is set exactly if a tenth byte follows
  at[9] = 1;
  return at + bytes;
}

std::uint64_t zigzag(std::int64_t value) {
  return (static_cast<std::uint64_t>(value) << 1) ^ static_cast<std::uint64_t>(value >> 63);
}

}  // namespace

std::string file_name(std::uint64_t number, std::string_view suffix) {
  constexpr std::size_t digits = 10;
  std::string name = std::to_string(number);
  if (name.size() < digits) name.insert(0, digits - name.size(), '0');
  return name.append(suffix);
}

std::optional<std::uint64_t> file_number(std::string_view name, std::string_view suffix) {
  std::uint64_t number = 0;
  std::from_chars(name.data(), name.data() + name.size(), number);
  return name == file_name(number, suffix) ? std::optional(number) : std::nullopt;
}

void append_record(const Header& header, std::string& out) {
  const std::size_t start = out.size();
  out.append(length_bytes, '\0');
  wire::encode(header, out);
  store_length(&out[start], out.size() - start - length_bytes);
}

// Gives the same bytes as wire::encode, but in place. A recording node calls this for every step.
void append_record(const Step& step, std::string& out) {
  const std::size_t start = out.size(), numbers = 8 + 2 * step.sent.size();
  out.resize(start + length_bytes + numbers * longest_number + step.event.size());
  char* const first = &out[start + length_bytes];
  char* at = put_number(first, static_cast<std::uint64_t>(step.kind));
  at = put_number(at, zigzag(step.wall_ns));
  at = put_number(at, zigzag(step.now.ns()));
  at = put_number(at, step.event.size());
  at = std::copy(step.event.begin(), step.event.end(), at);
  at = put_number(at, step.from.value());
  at = put_number(at, step.cause);
  at = put_number(at, step.sent.size());
  for (const Sent& sent : step.sent) at = put_number(put_number(at, sent.to.value()), sent.tag);
  at = put_number(at, step.digest);
  const auto length = static_cast<std::size_t>(at - first);
  store_length(&out[start], length);
  out.erase(start + length_bytes + length);
}

}  // namespace lockstep::journal
