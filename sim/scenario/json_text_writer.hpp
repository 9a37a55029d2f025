// The writer behind write_json(), for callers that put a text together from parts.
#pragma once

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>

#include "sim/scenario/document.hpp"

namespace lockstep::sim {

class JsonTextWriter {
 public:
  explicit JsonTextWriter(int indent) : indent_(indent) {}

  void write(const Json& json, int depth) {
    switch (json.type()) {
      case Json::value_t::object: return object(json.get_ref<const Json::object_t&>(), depth);
      case Json::value_t::array: return list(json.get_ref<const Json::array_t&>(), depth);
      case Json::value_t::string: return string(json.get_ref<const std::string&>());
      case Json::value_t::number_unsigned: return number(json.get<std::uint64_t>());
      case Json::value_t::number_integer: return number(json.get<std::int64_t>());
      case Json::value_t::boolean: append(json.get<bool>() ? "true" : "false"); return;
      default: append_dump(json);
    }
  }

  std::string finish() {
    text_.resize(size_);
    return std::move(text_);
  }

  [[gnu::always_inline]] void append(char c) { *extend(1) = c; }
  void append(std::string_view part) { part.copy(extend(part.size()), part.size()); }

  [[gnu::always_inline]] void string(std::string_view value) {
    static constexpr auto is_plain = [] {
      std::array<bool, 256> table{};
      for (std::size_t c = ' '; c <= '~'; ++c) table[c] = c != '"' && c != '\\';
      return table;
    }();
    char* out = extend(value.size() + 2);
    *out++ = '"';
    for (const char c : value) {
      if (!is_plain[static_cast<unsigned char>(c)]) [[unlikely]] {
        size_ -= value.size() + 2;
        return append_dump(value);
      }
      *out++ = c;
    }
    *out = '"';
  }

 private:
  // Appending to a std::string would be a call into the library for every comma.
  [[gnu::always_inline]] char* extend(std::size_t count) {
    if (size_ + count > text_.size()) text_.resize(2 * (size_ + count) + 400);
    return text_.data() + std::exchange(size_, size_ + count);
  }

  template <class T>
  [[gnu::noinline]] void append_dump(const T& value) {
    append(Json(value).dump());
  }

  void object(const Json::object_t& members, int depth) {
    char before = '{';
    for (const auto& [key, member] : members) {
      append(std::exchange(before, ','));
      new_line(depth + 1);
      string(key);
      append(':');
      if (indent_ >= 0) append(' ');
      write(member, depth + 1);
    }
    if (members.empty()) append(before);
    if (!members.empty()) new_line(depth);
    append('}');
  }

  void list(const Json::array_t& items, int depth) {
    char before = '[';
    for (const Json& item : items) {
      append(std::exchange(before, ','));
      new_line(depth + 1);
      write(item, depth + 1);
    }
    if (items.empty()) append(before);
    if (!items.empty()) new_line(depth);
    append(']');
  }

  void number(auto value) {
    const fmt::format_int digits(value);
    append({digits.data(), digits.size()});
  }

  [[gnu::always_inline]] void new_line(int depth) {
    if (indent_ >= 0) indented_line(depth);
  }
  [[gnu::noinline]] void indented_line(int depth) {
    append('\n');
    const auto blanks = static_cast<std::size_t>(depth * indent_);
    std::fill_n(extend(blanks), blanks, ' ');
  }

  int indent_;
  std::string text_;
  std::size_t size_ = 0;  // of the part of text_ that is written
};

}  // namespace lockstep::sim
