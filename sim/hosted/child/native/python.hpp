// Python's stable ABI, with owning references and the objects of the library that the module uses.
//
// Everything in this folder has a twin in sdk/python/lockstep, which defines the behaviour. Native
// code handles the usual values. It declines all others before it has changed anything, and the
// twin then does the work, so the twin also raises every error. To decline, a function returns
// false or a null reference, with or without an exception.
#pragma once

#define Py_LIMITED_API 0x030A0000
#if __has_include(<Python.h>)
#include <Python.h>
#else  // clang-tidy runs without the build's include path
#include <python3.11/Python.h>
#endif

#include <cstdint>
#include <optional>
#include <span>
#include <string_view>
#include <utility>

namespace lockstep::child::native {

class Ref {
 public:
  Ref() = default;
  explicit Ref(PyObject* owned) : object_(owned) {}
  static Ref to(PyObject* borrowed) {
    Py_XINCREF(borrowed);
    return Ref(borrowed);
  }
  ~Ref() { Py_XDECREF(object_); }
  Ref(Ref&& other) noexcept : object_(other.release()) {}
  Ref& operator=(Ref&& other) noexcept {
    std::swap(object_, other.object_);
    return *this;
  }

  operator PyObject*() const { return object_; }
  [[nodiscard]] PyObject* release() { return std::exchange(object_, nullptr); }

 private:
  PyObject* object_ = nullptr;
};

using Arguments = std::span<PyObject* const>;

// These objects live as long as the interpreter.
struct Library {
  // The arguments of configure(), which _internal/native.py calls.
  PyObject *layouts, *dumps, *scan, *copy_of, *notice, *determinism, *getattr, *enumeration;
  PyObject* violation_from;
  PyObject *zero, *no_arguments, *method_type;

  // The names of attributes.
  PyObject *args, *checks, *cluster, *cover, *eventually, *groups;
  PyObject *after_step, *at, *commit, *compared_notices, *dict, *durable, *effects, *failure;
  PyObject *faulty, *follow, *fromhex, *handlers, *held, *id, *installed, *kind, *machine;
  PyObject *machines, *message_handlers, *message_writers, *name, *node, *nodes, *noticed;
  PyObject *notices, *now, *on_record, *on_request, *peers, *persisted, *protocol, *released;
  PyObject *reply, *request_id, *result, *role, *roles, *running, *runtime, *send, *session, *term;
  PyObject *timers, *traced, *uncovered, *unviolated, *value, *warnings, *with_warnings, *written;
};
inline Library library{};

// Returns false if memory is short.
[[nodiscard]] bool make_constants();

// Clears an exception, which the twin will raise again. Returns false for an interruption.
[[nodiscard]] bool may_decline();

// Clears the exception, and returns it with its traceback.
[[nodiscard]] Ref take_exception();

inline PyObject* as_object(PyTypeObject* type) { return reinterpret_cast<PyObject*>(type); }
inline PyObject* type_of(PyObject* object) { return as_object(Py_TYPE(object)); }

// The following functions pass a null argument on as a null result.
inline Ref attribute(PyObject* owner, PyObject* name) {
  return Ref(owner == nullptr ? nullptr : PyObject_GetAttr(owner, name));
}
inline Ref entry(PyObject* dict, PyObject* key) {
  if (dict == nullptr || key == nullptr || !PyDict_CheckExact(dict)) return {};
  return Ref::to(PyDict_GetItemWithError(dict, key));
}
template <class... Objects>
Ref call(PyObject* function, const Objects&... arguments) {
  if (function == nullptr || (... || (arguments == nullptr))) return {};
  return Ref(PyObject_CallFunctionObjArgs(function, static_cast<PyObject*>(arguments)..., nullptr));
}
template <class... Objects>
Ref call_method(PyObject* owner, PyObject* name, const Objects&... arguments) {
  if (owner == nullptr || (... || (arguments == nullptr))) return {};
  return Ref(
      PyObject_CallMethodObjArgs(owner, name, static_cast<PyObject*>(arguments)..., nullptr));
}
inline bool assign(PyObject* owner, PyObject* name, PyObject* value) {
  return owner != nullptr && value != nullptr && PyObject_SetAttr(owner, name, value) == 0;
}
inline bool append(PyObject* list, PyObject* item) {
  return list != nullptr && item != nullptr && PyList_Append(list, item) == 0;
}

// 1 or 0, or -1 after an exception.
inline int truth_of(PyObject* object) { return object == nullptr ? -1 : PyObject_IsTrue(object); }

// Only of an int itself that fits.
[[nodiscard]] std::optional<std::int64_t> integer_of(PyObject* object);
// The UTF-8 of a str itself, which must outlive the result.
[[nodiscard]] std::optional<std::string_view> text_of(PyObject* object);
[[nodiscard]] Ref make_text(std::string_view utf8);
// A tuple of these objects.
[[nodiscard]] Ref make_tuple(Arguments first, Arguments rest = {});
// object.__new__(kind)
[[nodiscard]] Ref make_instance(PyObject* kind);

// The items of a list or tuple itself. A list may change while it is read.
class Items {
 public:
  explicit Items(PyObject* items)
      : items_(items), is_list_(items != nullptr && PyList_CheckExact(items)) {}
  [[nodiscard]] bool is_valid() const {
    return is_list_ || (items_ != nullptr && PyTuple_CheckExact(items_));
  }
  [[nodiscard]] Py_ssize_t size() const { return Py_SIZE(items_); }
  Ref operator[](Py_ssize_t index) const {
    return Ref::to(is_list_ ? PyList_GetItem(items_, index) : PyTuple_GetItem(items_, index));
  }

 private:
  PyObject* items_;
  bool is_list_;
};

}  // namespace lockstep::child::native
