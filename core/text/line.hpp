// Line: the writer behind core/text/to_text.hpp, one overload a shape.
#pragma once

#include <array>
#include <concepts>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

#include "core/base/bytes.hpp"
#include "core/base/describe.hpp"
#include "core/base/flat_map.hpp"
#include "core/base/ratio.hpp"
#include "core/base/strong.hpp"
#include "core/base/time.hpp"
#include "core/base/visit.hpp"

namespace lockstep::text {

// What is said in words of its own (core/text/sentences.hpp), not as its name and fields.
template <class Line, class T>
concept Sentence = requires(Line& line, const T& value) {
  say(line, value);
};

class Line {
 public:
  // Longer strings show their first shown_bytes, longer lists their first shown_items.
  static constexpr std::size_t longest_string = 48;
  static constexpr std::size_t shown_bytes = 24;
  static constexpr std::size_t longest_list = 16;
  static constexpr std::size_t shown_items = 8;

  explicit Line(std::string& out) : out_(out) {}

  void put(bool value) { append(value ? "true" : "false"); }
  template <std::integral T>
  void put(T value) {
    if constexpr (std::is_signed_v<T>) {
      signed_number(value);
    } else {
      number(value);
    }
  }
  template <DescribedEnum T>
  void put(T value) {
    append(name_of(value));
  }
  template <class Tag, class Rep>
  void put(Strong<Tag, Rep> value) {
    number(value.value());
  }
  void put(NodeId id);
  void put(Instant value);
  void put(Duration value);
  void put(Ratio value);
  void put(std::string_view value);
  void put(const std::string& value) { put(std::string_view(value)); }
  void put(const Bytes& value) { put(value.view()); }
  template <class A, class B>
  void put(const std::pair<A, B>& value) {
    put(value.first);
    append(':');
    put(value.second);
  }
  template <class T>
  void put(const std::optional<T>& value) {
    if (value) {
      put(*value);
    } else {
      append("none");
    }
  }
  template <class T, std::size_t N>
  requires(!Sentence<Line, std::array<T, N>>) void put(const std::array<T, N>& values) {
    list(values);
  }
  template <class T>
  void put(const std::vector<T>& values) {
    list(values);
  }
  template <class K, class V>
  void put(const FlatMap<K, V>& map) {
    list(map);
  }
  template <class T>
  requires Sentence<Line, T>
  void put(const T& value) { say(*this, value); }
  template <Described T>
  requires(!Sentence<Line, T>) void put(const T& value) {
    append(T::name);
    bool first = true;
    T::fields(value, [&](std::string_view name, const auto& field) {
      label(first ? '{' : ' ', name);
      first = false;
      this->put(field);
    });
    if (!first) append('}');
  }
  template <Variant T>
  void put(const T& value) {
    put_variant(value);
  }

  // A verb, and then what it is about.
  template <class... Parts>
  void sentence(std::string_view verb, const Parts&... parts) {
    append(verb);
    ((append(' '), put(parts)), ...);
  }
  struct Hash {
    std::uint64_t number;
  };
  void put(Hash value) { append('#'), number(value.number); }
  struct Word {
    std::string_view word;
  };
  void put(Word value) { append(value.word); }

 private:
  // Not inline, so that a variant can be instantiated once (core/wire/instantiate.hpp).
  template <class T>
  void put_variant(const T& value);
  void list(const auto& items) {
    append('[');
    const std::size_t shown = items.size() > longest_list ? shown_items : items.size();
    std::size_t done = 0;
    for (const auto& item : items) {
      if (done == shown) break;
      if (done++ > 0) append(' ');
      put(item);
    }
    if (shown < items.size()) {
      append(" ... ");
      number(items.size());
      append(" items");
    }
    append(']');
  }
  void append(char letter);
  void append(std::string_view text);
  void label(char separator, std::string_view name);
  void number(std::uint64_t value);
  void signed_number(std::int64_t value);

  std::string& out_;
};

template <class T>
void Line::put_variant(const T& value) {
  visit_inline([this](const auto& alternative) { this->put(alternative); }, value);
}

}  // namespace lockstep::text
