// Sought: a key that is looked for in a map of strings.
//
// It is ordered as strings are, and compares without a call: each write looks its key up twice on
// every member, ten comparisons or more each time.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstring>
#include <string>
#include <string_view>

namespace lockstep::kv {

struct Sought {
  std::string_view key;

  [[gnu::always_inline]] static bool precedes(std::string_view left, std::string_view right) {
    constexpr std::size_t word = 8;
    const std::size_t shared = std::min(left.size(), right.size());
    std::size_t i = 0;
    while (i + word <= shared && std::memcmp(&left[i], &right[i], word) == 0) i += word;
    for (; i < shared; ++i) {
      if (left[i] != right[i]) return std::char_traits<char>::lt(left[i], right[i]);
    }
    return left.size() < right.size();
  }
  [[gnu::always_inline]] friend bool operator<(const std::string& left, Sought right) {
    return precedes(left, right.key);
  }
  [[gnu::always_inline]] friend bool operator<(Sought left, const std::string& right) {
    return precedes(left.key, right);
  }
};

}  // namespace lockstep::kv
