// Reads JSON without spaces into values. The twin is _internal/encoding.py.
//
// Reading runs none of the protocol's constructors, so the twin can always start again.
#pragma once

#include <string_view>

#include "sim/hosted/child/native/layout.hpp"

namespace lockstep::child::native {

class Reader {
 public:
  explicit Reader(std::string_view text) : rest_(text) {}

  [[nodiscard]] bool skip(char expected) {
    if (!rest_.starts_with(expected)) return false;
    rest_.remove_prefix(1);
    return true;
  }
  [[nodiscard]] bool is_done() const { return rest_.empty(); }

  // As scan().
  [[nodiscard]] Ref value(int depth = 0);
  // As Codec.decode of the scanned text.
  [[nodiscard]] Ref record(PyObject* kind, int depth = 0);
  // From now on, declines every value that Codec.accepts might refuse.
  void check_types() { checks_types_ = true; }

 private:
  Ref shaped(Shape shape, int depth);
  Ref same(Shape shape, int depth);
  Ref choice(Shape shape, int depth);
  Ref string();
  Ref scalar();
  Ref list(const auto& read);
  Ref members(const auto& read);
  Ref pairs(Shape shape, int depth);
  bool items(char open, char close, const auto& read);
  bool skip_key(PyObject* name);

  std::string_view rest_;
  bool checks_types_ = false;
};

}  // namespace lockstep::child::native
