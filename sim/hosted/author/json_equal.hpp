// Recognises the copies of a broadcast message, so that the message is converted to JSON only once.
#pragma once

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <string_view>
#include <type_traits>
#include <variant>

#include "sim/hosted/author/json.hpp"

namespace lockstep::author {

// True only if both values have the same JSON. An author's operator== may ignore fields, so it is
// never used. The result is false for a struct that is described without LOCKSTEP_FIELDS.
template <class T>
[[nodiscard]] bool same_json(const T& a, const T& b);

template <class T>
[[nodiscard, gnu::noinline, gnu::flatten]] bool same_fields(const T& a, const T& b) {
  // A number may be a bit field, which has no address. LOCKSTEP_FIELDS allows fewer than 128
  // members.
  std::array<std::uint64_t, 128> numbers;
  std::array<const void*, 128> others;
  std::size_t count = 0;
  T::fields(b, [&]<class Field>(std::string_view, const Field& field) {
    if constexpr (std::is_scalar_v<Field>) {
      numbers.at(count++) = static_cast<std::uint64_t>(field);
    } else {
      others.at(count++) = &field;
    }
  });
  bool same = true;
  count = 0;
  T::fields(a, [&]<class Field>(std::string_view, const Field& field) {
    if constexpr (std::is_scalar_v<Field>) {
      same = same && static_cast<std::uint64_t>(field) == numbers[count];
    } else {
      same = same && author::same_json(field, *static_cast<const Field*>(others[count]));
    }
    ++count;
  });
  return same;
}

template <class T>
bool same_json(const T& a, const T& b) {
  if constexpr (Hexadecimal<T>) {
    return a.bytes == b.bytes;
  } else if constexpr (std::same_as<T, Ratio>) {
    return a.numerator == b.numerator && a.denominator == b.denominator;
  } else if constexpr (std::integral<T> || is_a<T, Strong> || Time<T> || Text<T>) {
    return a == b;
  } else if constexpr (DescribedEnum<T>) {
    return static_cast<std::size_t>(a) == static_cast<std::size_t>(b);
  } else if constexpr (is_a<T, std::optional>) {
    return a && b ? author::same_json(*a, *b) : !a && !b;
  } else if constexpr (is_a<T, std::pair>) {
    return author::same_json(a.first, b.first) && author::same_json(a.second, b.second);
  } else if constexpr (Container<T>) {
    return std::equal(a.begin(), a.end(), b.begin(), b.end(),
                      [](const auto& x, const auto& y) { return author::same_json(x, y); });
  } else if constexpr (Variant<T>) {
    bool same = a.index() == b.index();
    if (same)
      visit_inline(
          [&]<class Held>(const Held& held) {
            same = author::same_json(held, *std::get_if<Held>(&b));
          },
          a);
    return same;
  } else if constexpr (requires { T::name_letters; }) {
    return author::same_fields(a, b);
  } else {
    return false;
  }
}

}  // namespace lockstep::author
