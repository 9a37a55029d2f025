// Views of the tuples in which _internal/layouts.py describes annotations and dataclasses.
#pragma once

#include "sim/hosted/child/native/python.hpp"

namespace lockstep::child::native {

// Deeper values are left to the twins, which notice a cycle.
inline constexpr int max_depth = 48;

class Shape {
 public:
  // As in layouts.py, which also lists the parts of each.
  enum class Kind {
    same,
    record,
    optional,
    choice,
    list,
    tuple,
    set,
    frozenset,
    fixed,
    members,
    pairs,
    bytes,
    enumeration
  };

  explicit Shape(PyObject* tuple) : tuple_(tuple) {}
  [[nodiscard]] Kind kind() const {
    return static_cast<Kind>(PyLong_AsLong(PyTuple_GetItem(tuple_, 0)));
  }
  [[nodiscard]] Py_ssize_t parts() const { return Py_SIZE(tuple_) - 1; }
  [[nodiscard]] PyObject* part(Py_ssize_t index) const {
    return PyTuple_GetItem(tuple_, index + 1);
  }
  [[nodiscard]] Shape inner(Py_ssize_t index = 0) const { return Shape(part(index)); }

 private:
  PyObject* tuple_;
};

class Layout {
 public:
  // False if `kind` is not a dataclass, or is left to the twins.
  explicit Layout(PyObject* kind);
  explicit operator bool() const { return tuple_ != nullptr; }

  [[nodiscard]] PyObject* name() const { return item(0); }  // in the step protocol
  [[nodiscard]] PyObject* class_name() const { return item(1); }
  // Whether its constructor only stores the fields.
  [[nodiscard]] bool is_constructible() const { return item(2) == Py_True; }
  [[nodiscard]] bool copies_plainly() const { return item(3) == Py_True; }

  // The names are ASCII identifiers.
  [[nodiscard]] Py_ssize_t fields() const { return (PyTuple_Size(tuple_) - first_field) / 2; }
  [[nodiscard]] PyObject* field(Py_ssize_t index) const { return item(first_field + 2 * index); }
  [[nodiscard]] Shape shape(Py_ssize_t index) const {
    return Shape(item(first_field + 2 * index + 1));
  }

 private:
  static constexpr Py_ssize_t first_field = 4;
  [[nodiscard]] PyObject* item(Py_ssize_t index) const { return PyTuple_GetItem(tuple_, index); }

  Ref tuple_;
};

// Whether JSON writes the character as it is.
constexpr bool is_plain(char c) { return c >= ' ' && c <= '~' && c != '"' && c != '\\'; }

}  // namespace lockstep::child::native
