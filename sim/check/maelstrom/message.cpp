#include "sim/check/maelstrom/message.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <charconv>

namespace lockstep::sim::maelstrom {

namespace {

constexpr int deepest_nesting = 500;

// The position after the string that starts at `quote`, in valid JSON.
std::size_t end_of_string(std::string_view json, std::size_t quote) {
  std::size_t place = quote + 1;
  while (json[place] != '"') place += json[place] == '\\' ? 2U : 1U;
  return place + 1;
}

int nesting_change(char c) { return c == '{' || c == '[' ? 1 : c == '}' || c == ']' ? -1 : 0; }

std::string without_spaces(std::string_view json) {
  std::string compact;
  int depth = 0;
  for (std::size_t place = 0; place < json.size(); ++place) {
    const char c = json[place];
    if (c == '"') {
      const std::size_t end = end_of_string(json, place);
      compact += json.substr(place, end - place);
      place = end - 1;
    } else if (c > ' ' && c <= '~') {
      compact += c;
    }
    depth += nesting_change(c);
    if (depth > deepest_nesting)
      throw MalformedMessage(fmt::format("is nested more than {} levels deep", deepest_nesting));
  }
  return compact;
}

}  // namespace

Message parse_message(std::string_view line) {
  // The library takes a NUL for the end of the text.
  const Body json = Body::parse(line, nullptr, false);
  if (json.is_discarded() || line.find('\0') != std::string_view::npos)
    throw MalformedMessage("is not JSON");
  for (const char* key : {"src", "dest"}) {
    if (!member(json, key).is_string())
      throw MalformedMessage(fmt::format("has no name in '{}'", key));
  }
  std::string body = member_text(without_spaces(line), "body");
  if (!body.starts_with('{')) throw MalformedMessage("has no object in 'body'");
  return {json["src"], json["dest"], std::move(body)};
}

std::string line_of(const Message& message, std::uint64_t id) {
  return fmt::format("{{\"id\":{},\"src\":\"{}\",\"dest\":\"{}\",\"body\":{}}}\n", id, message.src,
                     message.dest, message.body);
}

std::string member_text(std::string_view object, std::string_view key) {
  std::string_view found = "null";
  for (std::size_t place = 1; place < object.size() && object[place] == '"'; ++place) {
    const std::size_t colon = end_of_string(object, place);
    const bool wanted = object.substr(place + 1, colon - place - 2) == key;
    place = colon + 1;
    for (int depth = 0; depth > 0 || (object[place] != ',' && object[place] != '}');) {
      depth += nesting_change(object[place]);
      place = object[place] == '"' ? end_of_string(object, place) : place + 1;
    }
    if (wanted) found = object.substr(colon + 1, place - colon - 1);
  }
  return std::string(found);
}

const Body& member(const Body& object, std::string_view key) {
  static const Body null;
  const auto found = object.find(key);
  return found == object.end() ? null : *found;
}

std::string node_name(std::uint32_t node) { return fmt::format("n{}", node); }

std::optional<std::uint32_t> number_in(std::string_view name, char letter) {
  if (!name.starts_with(letter)) return std::nullopt;
  std::uint32_t number = 0;
  std::from_chars(name.data() + 1, name.data() + name.size(), number);
  return name.substr(1) == std::to_string(number) ? std::optional(number) : std::nullopt;
}

std::string excerpt(std::string_view text, std::size_t most_bytes) {
  std::string part(text.substr(0, most_bytes));
  std::replace(part.begin(), part.end(), '"', '\'');
  if (text.size() > most_bytes) part += "...";
  return Body(part).dump(-1, ' ', false, Body::error_handler_t::replace);
}

std::string time_text(Instant time) {
  return fmt::format("{:.4f} s", time.since_start().seconds());
}

bool is_definite(const Body& code) {
  constexpr std::array definite{1, 10, 11, 12, 14, 20, 21, 22, 30};
  return std::any_of(definite.begin(), definite.end(), [&](int one) { return code == one; });
}

}  // namespace lockstep::sim::maelstrom
