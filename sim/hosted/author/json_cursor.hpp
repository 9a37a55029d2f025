// Reads exactly the text that write_json produces, without building a tree. Any other text, and
// the rarer kinds of field, are left to read_json, which also explains errors.
#pragma once

#include <cstring>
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
    } else if constexpr (std::signed_integral<T>) {
      value = static_cast<T>(signed_number(std::numeric_limits<T>::max()));
    } else if constexpr (std::integral<T>) {
      value = static_cast<T>(number(std::numeric_limits<T>::max()));
    } else if constexpr (is_a<T, Strong>) {
      value = T(static_cast<typename T::rep>(number(std::numeric_limits<typename T::rep>::max())));
    } else if constexpr (Time<T>) {
      value = T(signed_number(INT64_MAX));
    } else if constexpr (DescribedEnum<T>) {
      value = static_cast<T>(choice(enumerators<T>));
    } else if constexpr (Hexadecimal<T>) {
      hexadecimal(value.bytes);
    } else if constexpr (Text<T>) {
      string(value);
    } else if constexpr (is_a<T, std::optional>) {
      skip("null") ? value.reset() : read(value.emplace());
    } else if constexpr (is_a<T, std::pair>) {
      open('[');
      read(value.first);
      expect(",");
      read(value.second);
      close(']');
    } else if constexpr (Container<T> && !requires { std::tuple_size<T>::value; }) {
      list(value);
    } else if constexpr (Variant<T>) {
      alternative(value);
    } else if constexpr (Described<T>) {
      object(value);
    } else {
      fail();
    }
  }

 private:
  template <class T>
  [[gnu::noinline]] void list(T& items) {
    items.clear();
    open('[');
    if constexpr (requires { items.capacity(); }) {
      if (!rest_.starts_with(']')) items.reserve(4);
    }
    while (next_item()) author::add_item(items, [this](auto& item) { this->read(item); });
    close(']');
  }
  template <class T>
  [[gnu::noinline]] void alternative(T& value) {
    open('{');
    const std::string_view name = quoted();
    expect(":");
    if (!author::emplace_named(name, value, [this](auto& held) { this->read(held); })) fail();
    close('}');
  }
  // Flattening turns the keys into constants.
  template <class T>
  [[gnu::noinline, gnu::flatten]] void object(T& value) {
    open('{');
    std::string_view before = "\"";
    T::fields(value, [&](std::string_view key, auto& field) {
      if (!skip(before, key, "\":")) fail();
      before = ",\"";
      this->read(field);
    });
    close('}');
  }

  [[gnu::always_inline]] bool skip(std::string_view a, std::string_view b = "",
                                   std::string_view c = "") {
    const char* const place = rest_.data();
    const std::size_t size = a.size() + b.size() + c.size();
    if (rest_.size() < size || std::memcmp(place, a.data(), a.size()) != 0 ||
        std::memcmp(place + a.size(), b.data(), b.size()) != 0 ||
        std::memcmp(place + a.size() + b.size(), c.data(), c.size()) != 0)
      return false;
    rest_.remove_prefix(size);
    return true;
  }
  [[gnu::always_inline]] void expect(std::string_view text) {
    if (!skip(text)) fail();
  }
  [[gnu::cold]] void fail();  // also discards the rest of the text
  void open(char bracket) {
    if (!skip({&bracket, 1}) || ++depth_ >= JsonTree::max_depth) fail();
    first_ = true;
  }
  void close(char bracket) {
    expect({&bracket, 1});
    --depth_;
    first_ = false;
  }
  bool next_item();
  void string(std::string& value);
  void string(Bytes& value);
  void hexadecimal(std::span<std::uint8_t> bytes);
  std::size_t choice(const std::vector<std::string>& (*names)());
  std::int64_t signed_number(std::int64_t most);
  std::uint64_t number(std::uint64_t most);
  std::string_view quoted();
  std::string_view plain_text();  // printable ASCII without escapes

  std::string_view rest_;
  std::size_t depth_ = 0;
  bool first_ = false;  // nothing has been read since the opening bracket
  bool failed_ = false;
};

}  // namespace lockstep::author
