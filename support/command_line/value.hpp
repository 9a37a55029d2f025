// What a flag or an argument sets: a variable, and which texts may stand for its value.
#pragma once

#include <concepts>
#include <cstdint>
#include <functional>
#include <limits>
#include <optional>
#include <stdexcept>
#include <string>
#include <vector>

namespace lockstep::command_line {

// A text that stands for no value; what() says what was expected.
struct BadValue : std::runtime_error {
  using std::runtime_error::runtime_error;
};

// Throw BadValue.
[[nodiscard]] std::uint64_t read_whole(const std::string& text, std::uint64_t least,
                                       std::uint64_t most);
[[nodiscard]] double read_number(const std::string& text, double least, double most);

template <typename T>
concept Whole = std::integral<T> && !std::same_as<T, bool>;

// Holds references to what it sets.
struct Value {
  using Take = std::function<void(const std::string&)>;

  Value(bool& to);  // a switch: on when the flag is there
  Value(std::string& to);
  Value(std::optional<std::string>& to);
  Value(std::vector<std::string>& to);  // may be given several times
  template <Whole T>
  Value(T& to);
  template <Whole T>
  Value(std::optional<T>& to);
  explicit Value(Take take_text) : take(std::move(take_text)) {}

  Take take;                         // throws BadValue
  std::vector<std::string> choices;  // empty: whatever `take` takes
  std::string told_default;          // in --help; empty: none
  bool is_switch = false, repeats = false;
};

// One of these words.
[[nodiscard]] Value one_of(std::string& to, std::vector<std::string> choices);
// Whatever this function makes of the text; it throws BadValue.
[[nodiscard]] Value read_by(Value::Take take);
[[nodiscard]] Value within(std::optional<double>& to, double least, double most);

// Both bounds included. A variable that is below `least` has no default that --help could tell.
template <Whole T>
[[nodiscard]] Value within(T& to, std::uint64_t least, std::uint64_t most) {
  Value value([&to, least, most](const std::string& text) {
    to = static_cast<T>(read_whole(text, least, most));
  });
  if (static_cast<std::uint64_t>(to) >= least) value.told_default = std::to_string(to);
  return value;
}
template <Whole T>
[[nodiscard]] Value within(std::optional<T>& to, std::uint64_t least, std::uint64_t most) {
  return Value([&to, least, most](const std::string& text) {
    to = static_cast<T>(read_whole(text, least, most));
  });
}

template <Whole T>
Value::Value(T& to)
    : Value(within(to, 0, static_cast<std::uint64_t>(std::numeric_limits<T>::max()))) {}
template <Whole T>
Value::Value(std::optional<T>& to)
    : Value(within(to, 0, static_cast<std::uint64_t>(std::numeric_limits<T>::max()))) {}

}  // namespace lockstep::command_line
