#include "support/command_line/value.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <charconv>

namespace lockstep::command_line {
namespace {

// Behind the first `skipped` characters, in the base that is given.
template <typename T, typename... Base>
T read_between(const std::string& text, T least, T most, const std::string& expected,
               std::size_t skipped = 0, Base... base) {
  T value{};
  const char* const end = text.data() + text.size();
  const auto read = std::from_chars(text.data() + skipped, end, value, base...);
  if (read.ec != std::errc() || read.ptr != end || !(value >= least && value <= most))
    throw BadValue(fmt::format("expected {}, not '{}'", expected, text));
  return value;
}

// As people write it: on, off, or nothing that a switch could be.
std::optional<bool> switched(const std::string& text) {
  for (const char* on : {"", "true", "on", "yes", "1"})
    if (text == on) return true;
  for (const char* off : {"false", "off", "no", "0"})
    if (text == off) return false;
  return std::nullopt;
}

}  // namespace

std::uint64_t read_whole(const std::string& text, std::uint64_t least, std::uint64_t most) {
  const std::string bound =
      most == std::numeric_limits<std::uint64_t>::max() ? "2^64 - 1" : std::to_string(most);
  const std::string expected = fmt::format("a whole number from {} to {}", least, bound);
  const bool hexadecimal = text.size() > 2 && (text.starts_with("0x") || text.starts_with("0X"));
  return hexadecimal ? read_between(text, least, most, expected, 2, 16)
                     : read_between(text, least, most, expected);
}

double read_number(const std::string& text, double least, double most) {
  return read_between(text, least, most, fmt::format("a number from {} to {}", least, most));
}

Value::Value(bool& to)
    : take([&to](const std::string& text) {
        const auto on = switched(text);
        if (!on) throw BadValue(fmt::format("expected true, false or nothing, not '{}'", text));
        to = *on;
      }),
      is_switch(true),
      repeats(true) {}
Value::Value(std::string& to)
    : take([&to](const std::string& text) { to = text; }), told_default(to) {}
Value::Value(std::optional<std::string>& to)
    : take([&to](const std::string& text) { to = text; }) {}
Value::Value(std::vector<std::string>& to)
    : take([&to](const std::string& text) { to.push_back(text); }), repeats(true) {}

Value one_of(std::string& to, std::vector<std::string> choices) {
  Value value(to);
  value.choices = std::move(choices);
  value.take = [&to, known = value.choices](const std::string& text) {
    if (std::find(known.begin(), known.end(), text) == known.end())
      throw BadValue(fmt::format("expected {}, not '{}'", fmt::join(known, " or "), text));
    to = text;
  };
  return value;
}

Value read_by(Value::Take take) { return Value(std::move(take)); }

Value within(std::optional<double>& to, double least, double most) {
  return Value(
      [&to, least, most](const std::string& text) { to = read_number(text, least, most); });
}

}  // namespace lockstep::command_line
