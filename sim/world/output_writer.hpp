// Writes an answer or a notice for the clients of a generic node. Unlike the text of a trace
// (core/text/to_text.hpp), nothing is shortened.
#pragma once

#include <array>
#include <concepts>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <variant>

#include "core/text/to_text.hpp"
#include "sim/base/payload.hpp"

namespace lockstep::hosted {
struct JsonTree;
}  // namespace lockstep::hosted

namespace lockstep::sim {

class OutputWriter {
 public:
  enum class Form : std::uint8_t {
    text,  // found{value="x"}, in the notation of a trace
    json   // {"type":"found","body":{"value":"x"}}
  };

  OutputWriter(Form form, std::string& out) : is_json_(form == Form::json), out_(out) {}

  // Writes a value with the name of its type.
  template <class T>
  [[gnu::cold]] void put_named(const T& value) {
    if constexpr (std::same_as<T, hosted::Payload>) {
      put_payload(value);
    } else if constexpr (Variant<T>) {
      std::visit([this](const auto& alternative) { this->put_named(alternative); }, value);
    } else if constexpr (Described<T>) {
      if (is_json_) begin_named(T::name);
      put(value);
      if (is_json_) out_ += '}';
    } else {
      put(value);
    }
  }

 private:
  template <class T>
  [[gnu::cold]] void put(const T& value) {
    if constexpr (Variant<T>) {
      put_named(value);
    } else if constexpr (std::convertible_to<const T&, std::string_view>) {
      put_string(value);
    } else if constexpr (std::same_as<T, Bytes>) {
      put_string(value.view());
    } else if constexpr (std::integral<T>) {
      append_text(value, out_);
    } else if constexpr (std::same_as<T, Duration> || std::same_as<T, Instant>) {
      out_ += is_json_ ? std::to_string(value.ns()) : lockstep::to_text(value);
    } else if constexpr (Described<T> && !text::Sentence<text::Line, T>) {
      put_fields(value);
    } else if constexpr (requires { value.begin(); } && !text::Sentence<text::Line, T>) {
      put_list(value);
    } else {
      put_word(lockstep::to_text(value));
    }
  }
  void put(const hosted::Payload& value) { put_payload(value); }
  template <std::size_t N>
  void put(const std::array<std::uint8_t, N>& bytes) {
    put_hex(bytes);
  }
  template <class Tag, class Rep>
  void put(const Strong<Tag, Rep>& value) {
    out_ += is_json_ ? std::to_string(value.value()) : lockstep::to_text(value);
  }
  template <class T>
  void put(const std::optional<T>& value) {
    if (value) return put(*value);
    out_ += is_json_ ? "null" : "none";
  }
  template <class A, class B>
  void put(const std::pair<A, B>& value) {
    if (is_json_) out_ += '[';
    put(value.first);
    out_ += is_json_ ? ',' : ':';
    put(value.second);
    if (is_json_) out_ += ']';
  }

  template <class T>
  void put_fields(const T& value) {
    if (!is_json_) out_ += T::name;
    bool is_first = true;
    T::fields(value, [&](std::string_view name, const auto& field) {
      begin_field(std::exchange(is_first, false), name);
      this->put(field);
    });
    if (is_first && is_json_) out_ += '{';
    if (!is_first || is_json_) out_ += '}';
  }
  void put_list(const auto& items) {
    out_ += '[';
    bool is_first = true;
    for (const auto& item : items) {
      if (!std::exchange(is_first, false)) out_ += is_json_ ? ',' : ' ';
      put(item);
    }
    out_ += ']';
  }

  void begin_named(std::string_view name);
  void begin_field(bool is_first, std::string_view name);
  void put_word(std::string_view word);
  void put_hex(std::span<const std::uint8_t> bytes);
  void put_string(std::string_view bytes);
  void put_payload(const hosted::Payload& payload);
  void put_as_text(const hosted::JsonTree& tree);

  bool is_json_;
  std::string& out_;
};

}  // namespace lockstep::sim
