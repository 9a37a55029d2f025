// Writes values as JSON. The twin is _internal/encoding.py.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "sim/hosted/child/native/layout.hpp"

namespace lockstep::child::native {

class Writer {
 public:
  Writer() { text_.reserve(240); }

  Writer& operator<<(std::string_view text) {
    text_ += text;
    return *this;
  }
  Writer& operator<<(std::int64_t number);
  // A str as it is.
  [[nodiscard]] bool raw(PyObject* text);
  // As dumps().
  [[nodiscard]] bool value(PyObject* value, int depth = 0);
  // As Codec.payload.
  [[nodiscard]] bool payload(const Layout& layout, PyObject* value);

  // Declines the dicts that notice_payload() would sort.
  void refuse_pairs() { takes_pairs_ = false; }
  [[nodiscard]] Ref finish() const { return make_text(text_); }

 private:
  bool put(char c) {
    text_ += c;
    return true;
  }
  bool shaped(Shape shape, PyObject* value, int depth);
  bool record(const Layout& layout, PyObject* value, int depth);
  bool string(PyObject* text);
  bool real(PyObject* number);
  bool hex(PyObject* bytes);
  bool sorted_items(Shape shape, PyObject* items, int depth);
  bool sequence(PyObject* items, const auto& write);
  bool entries(PyObject* dict, const char (&brackets)[3], const auto& write);

  std::string text_;
  bool takes_pairs_ = true;
};

}  // namespace lockstep::child::native
