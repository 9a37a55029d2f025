// Ranges of keys, and a map from such ranges to values.
#pragma once

#include <iterator>
#include <string>
#include <string_view>
#include <utility>

#include "core/base/flat_map.hpp"

namespace lockstep::kv {

// Keys compare as bytes do.
struct KeyRange {
  std::string from;
  std::string to;  // the first key behind it; empty: it has no end
  static constexpr std::string_view name = "key_range";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("from", self.from);
    visit("to", self.to);
  }
  friend bool operator==(const KeyRange&, const KeyRange&) = default;

  // Whether a part of it that ends at that key, as `to` would say it, is all the rest.
  [[nodiscard]] bool ends_by(std::string_view end) const { return end.empty() || !has(end); }
  [[nodiscard]] bool has(std::string_view key) const {
    return from <= key && (to.empty() || key < to);
  }
};

// A T for every key, T{} at first. Neighbours that are equal are one interval.
template <class T>
struct Intervals {
  FlatMap<std::string, T> starts;
  static constexpr std::string_view name = "intervals";
  static constexpr void fields(auto& self, auto&& visit) { visit("starts", self.starts); }
  friend bool operator==(const Intervals&, const Intervals&) = default;

  [[nodiscard]] T at(const std::string& key) const {
    const auto next = behind(key);
    return next == starts.begin() ? T{} : std::prev(next)->second;
  }
  // The interval that the key is in.
  [[nodiscard]] KeyRange around(const std::string& key) const {
    const auto next = behind(key);
    return {next == starts.begin() ? std::string() : std::prev(next)->first,
            next == starts.end() ? std::string() : next->first};
  }
  // visit(part, value) for each part of the range, in order. `visit` may assign to its part.
  void each(const KeyRange& range, const auto& visit) const {
    for (std::string from = range.from;;) {
      std::string to = around(from).to;
      const bool is_last = to.empty() || !range.has(to);
      visit(KeyRange{from, is_last ? range.to : to}, at(from));
      if (is_last) return;
      from = std::move(to);
    }
  }
  void assign(const KeyRange& range, const T& value) {
    if (!range.has(range.from)) return;
    const T after = at(range.to);
    starts.erase(starts.lower_bound(range.from),
                 range.to.empty() ? starts.end() : behind(range.to));
    if (at(range.from) != value) starts.insert(range.from, value);
    if (!range.to.empty() && after != value) starts.insert(range.to, after);
  }

 private:
  [[nodiscard]] auto behind(const std::string& key) const {
    const auto found = starts.lower_bound(key);
    return found != starts.end() && found->first == key ? std::next(found) : found;
  }
};

}  // namespace lockstep::kv
