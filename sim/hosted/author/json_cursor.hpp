// Reads exactly the text that write_json produces, without building a tree. Any other text, and
// the rarer kinds of field, are left to read_json, which also explains errors.
#pragma once

#include <span>
#include <string>
#include <string_view>

#include "sim/hosted/author/json.hpp"

namespace lockstep::author {

class JsonCursor {
 public:
  explicit JsonCursor(std::string_view json) : rest_(json) {}

  // Whether all of the text was read. Otherwise the value is unspecified.
  [[nodiscard]] bool complete() const { return !failed_ && rest_.empty(); }

  template <class T>
  void read(T& value) {
    if constexpr (std::same_as<T, bool>) {
      value = skip("true");
      if (!value) expect("false");
    } else if constexpr (std::integral<T>) {
      value = static_cast<T>(number(std::numeric_limits<T>::max()));
    } else if constexpr (is_a<T, Strong>) {
      value = T(static_cast<typename T::rep>(number(std::numeric_limits<typename T::rep>::max())));
    } else if constexpr (Time<T>) {
      value = T(static_cast<std::int64_t>(number(INT64_MAX)));
    } else if constexpr (Hexadecimal<T>) {
      if (!decode_hex(quoted(), value.bytes)) fail();
    } else if constexpr (Text<T>) {
      value = plain_text();
    } else if constexpr (is_a<T, std::optional>) {
      skip("null") ? value.reset() : read(value.emplace());
    } else if constexpr (is_a<T, std::vector> && !std::same_as<T, std::vector<bool>>) {
      value.clear();
      for (open('['); next_item();) read(value.emplace_back());
      close(']');
    } else if constexpr (Described<T>) {
      open('{');
      T::fields(value, [this](std::string_view key, auto& field) {
        member(key);
        this->read(field);
      });
      close('}');
    } else {
      fail();
    }
  }

 private:
  void fail();  // also discards the rest of the text
  bool skip(std::string_view text);
  void expect(std::string_view text);
  void open(char bracket);
  void close(char bracket);
  bool next_item();
  void member(std::string_view key);
  std::uint64_t number(std::uint64_t most);
  std::string_view quoted();
  std::string_view plain_text();  // printable ASCII without escapes

  std::string_view rest_;
  std::size_t depth_ = 0;
  bool first_ = false;  // nothing has been read since the opening bracket
  bool failed_ = false;
};

}  // namespace lockstep::author
