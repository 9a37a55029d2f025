// Writer: the encoding half of core/wire/codec.hpp.
//
// Bytes gather in a small buffer on the stack and reach the string in few appends; the destructor
// hands over the rest.
#pragma once

#include <array>
#include <concepts>
#include <cstddef>
#include <cstdint>
#include <cstring>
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

namespace lockstep::wire {

class Writer {
 public:
  explicit Writer(std::string& out) : out_(out) {}
  Writer(const Writer&) = delete;
  Writer& operator=(const Writer&) = delete;
  ~Writer() {
    if (at_ != buffer_.data()) flush();
  }

  // Ends the writing and returns the bytes. Short encodings never reach the string, so the view is
  // valid only while this writer lives. REQUIRES: the string was empty.
  [[nodiscard]] std::string_view take() {
    if (out_.empty()) return {buffer_.data(), std::exchange(at_, buffer_.data())};
    flush();
    return out_;
  }

  [[gnu::always_inline]] void varint(std::uint64_t value) {
    char* at = at_;  // a local, because a store through a char* could change at_
    if (value < 0x80 && at < limit()) {
      *at++ = static_cast<char>(value);
    } else {
      at = long_varint(at, value);
    }
    at_ = at;
  }

  void put(bool value) { varint(value ? 1 : 0); }
  template <std::unsigned_integral T>
  void put(T value) {
    varint(value);
  }
  template <std::signed_integral T>
  void put(T value) {
    const auto wide = static_cast<std::int64_t>(value);
    varint((static_cast<std::uint64_t>(wide) << 1) ^ static_cast<std::uint64_t>(wide >> 63));
  }
  template <DescribedEnum T>
  void put(T value) {
    varint(static_cast<std::uint64_t>(value));
  }
  template <class Tag, class Rep>
  void put(Strong<Tag, Rep> value) {
    varint(value.value());
  }
  void put(Instant value) { put(value.ns()); }
  void put(Duration value) { put(value.ns()); }
  void put(Ratio value) {
    varint(value.numerator);
    varint(value.denominator);
  }
  void put(const std::string& value) {
    varint(value.size());
    bytes(value);
  }
  void put(const Bytes& value) {
    varint(value.size());
    bytes(value.view());
  }
  template <class A, class B>
  void put(const std::pair<A, B>& value) {
    put(value.first);
    put(value.second);
  }
  template <class T>
  void put(const std::optional<T>& value) {
    put(value.has_value());
    if (value) put(*value);
  }
  template <std::size_t N>
  void put(const std::array<std::uint8_t, N>& values) {
    bytes({reinterpret_cast<const char*>(values.data()), N});
  }
  template <class T, std::size_t N>
  void put(const std::array<T, N>& values) {
    for (const T& value : values) put(value);
  }
  template <class T>
  void put(const std::vector<T>& values) {
    varint(values.size());
    if (!values.empty()) elements(values);
  }
  template <class K, class V>
  void put(const FlatMap<K, V>& map) {
    varint(map.size());
    for (const auto& item : map) element(item);
  }
  template <Described T>
  [[gnu::flatten]] void put(const T& value) {
    T::fields(value, [this](std::string_view, const auto& field) { this->put(field); });
  }
  template <Variant T>
  void put(const T& value) {
    put_variant(value);
  }

 private:
  // Not inline, so that a variant can be instantiated once (core/wire/instantiate.hpp).
  template <class T>
  [[gnu::noinline]] void put_variant(const T& value);

  static constexpr std::size_t longest_varint = 10;

  template <class T>
  [[gnu::noinline, gnu::flatten]] void elements(const std::vector<T>& values) {
    for (const T& value : values) element(value);
  }
  template <class T>
  void element(const T& value) {
    const std::size_t before = written();
    put(value);
    if (written() == before) varint(0);
  }
  // The buffer always has room for one varint, so the rare flush is a tail call.
  [[gnu::noinline]] char* long_varint(char* at, std::uint64_t value) {
    for (; value >= 0x80; value >>= 7) *at++ = static_cast<char>(value | 0x80);
    *at++ = static_cast<char>(value);
    return at > limit() ? flush_until(at) : at;
  }
  [[gnu::noinline]] void bytes(std::string_view text) {
    if (text.size() > static_cast<std::size_t>(limit() - at_)) {
      flush();
      out_.append(text);
    } else if (!text.empty()) {
      std::memcpy(at_, text.data(), text.size());
      at_ += text.size();
    }
  }
  void flush() { at_ = flush_until(at_); }
  [[gnu::noinline, gnu::flatten]] char* flush_until(const char* at) {
    out_.append(buffer_.data(), static_cast<std::size_t>(at - buffer_.data()));
    return buffer_.data();
  }
  [[nodiscard]] std::size_t written() const {
    return out_.size() + static_cast<std::size_t>(at_ - buffer_.data());
  }
  [[nodiscard]] const char* limit() const { return &buffer_[buffer_.size() - longest_varint]; }

  std::string& out_;
  std::array<char, 1024> buffer_;
  char* at_ = buffer_.data();
};

template <class T>
void Writer::put_variant(const T& value) {
  varint(value.index());
  visit_inline([this](const auto& alternative) { this->put(alternative); }, value);
}

}  // namespace lockstep::wire
