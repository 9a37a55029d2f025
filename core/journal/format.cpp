#include "core/journal/format.hpp"

#include <charconv>

#include "core/wire/codec.hpp"

namespace lockstep::journal {
namespace {

void append_with_length(const auto& record, std::string& out) {
  const std::size_t start = out.size();
  out.append(length_bytes, '\0');
  wire::encode(record, out);
  const std::size_t length = out.size() - start - length_bytes;
  for (std::size_t i = 0; i < length_bytes; ++i)
    out[start + i] = static_cast<char>(length >> (8 * i));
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

void append_record(const Header& header, std::string& out) { append_with_length(header, out); }
void append_record(const Step& step, std::string& out) { append_with_length(step, out); }

}  // namespace lockstep::journal
