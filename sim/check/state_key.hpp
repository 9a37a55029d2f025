// Turns values into bytes that are equal only if the values are. The exhaustive search identifies
// states by such keys, and a checker returns one as its history().
#pragma once

#include <cstdint>
#include <string>
#include <type_traits>

#include "core/wire/codec.hpp"

namespace lockstep::sim {

// Accepts containers, pairs, whatever has a wire encoding, and types with append_to(key).
template <class T, class... More>
void append_key(std::string& key, const T& value, const More&... more) {
  if constexpr (requires { value.append_to(key); }) {
    value.append_to(key);
  } else if constexpr (std::is_enum_v<T>) {
    wire::encode(static_cast<std::uint64_t>(value), key);
  } else if constexpr (!Described<T> && requires { value.second; }) {
    append_key(key, value.first, value.second);
  } else if constexpr (!std::is_same_v<T, std::string> && requires { value.begin(); }) {
    wire::encode(value.size(), key);
    for (const auto& item : value) append_key(key, item);
  } else {
    wire::encode(value, key);
  }
  (append_key(key, more), ...);
}

[[nodiscard]] std::string state_key(const auto&... values) {
  std::string key;
  append_key(key, values...);
  return key;
}

}  // namespace lockstep::sim
