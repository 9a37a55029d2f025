#include "sim/hosted/child/native/method.hpp"

#include <array>
#include <new>

namespace lockstep::child::native {
namespace {

// The library's classes keep these for as long as the interpreter lives.
struct MethodObject {
  PyObject base;
  Method method;
  PyObject* twin;
};

MethodObject& method_in(PyObject* self) { return *reinterpret_cast<MethodObject*>(self); }

Outcome try_method(Method method, PyObject* arguments) {
  std::array<PyObject*, 8> values;
  const auto count = static_cast<std::size_t>(Py_SIZE(arguments));
  if (count == 0 || count > values.size()) return declined();
  for (std::size_t i = 0; i < count; ++i)
    values[i] = PyTuple_GetItem(arguments, static_cast<Py_ssize_t>(i));
  return method(values[0], Arguments(values).subspan(1, count - 1));
}

PyObject* call_method_object(PyObject* self, PyObject* arguments, PyObject* keywords) noexcept {
  try {
    Outcome outcome = keywords ? declined() : try_method(method_in(self).method, arguments);
    if (!outcome.is_declined) return outcome.value.release();
  } catch (const std::bad_alloc&) {
    return PyErr_NoMemory();
  }
  return may_decline() ? PyObject_Call(method_in(self).twin, arguments, keywords) : nullptr;
}

PyObject* bind_method_object(PyObject* self, PyObject* instance, PyObject* owner) noexcept {
  PyObject* const twin = method_in(self).twin;
  return reinterpret_cast<descrgetfunc>(PyType_GetSlot(Py_TYPE(twin), Py_tp_descr_get))(
      twin, instance, owner);
}

PyObject* attribute_of_twin(PyObject* self, PyObject* name) noexcept {
  return PyObject_GetAttr(method_in(self).twin, name);
}

void destroy_method_object(PyObject* self) noexcept {
  const Ref type(type_of(self)), twin(method_in(self).twin);
  PyObject_Free(self);
}

PyObject* make_method_type() {
  PyType_Slot slots[] = {{Py_tp_call, reinterpret_cast<void*>(call_method_object)},
                         {Py_tp_descr_get, reinterpret_cast<void*>(bind_method_object)},
                         {Py_tp_getattro, reinterpret_cast<void*>(attribute_of_twin)},
                         {Py_tp_dealloc, reinterpret_cast<void*>(destroy_method_object)},
                         {0, nullptr}};
  PyType_Spec spec{"_lockstep_native.Method", sizeof(MethodObject), 0,
                   Py_TPFLAGS_DEFAULT | Py_TPFLAGS_METHOD_DESCRIPTOR | Py_TPFLAGS_IMMUTABLETYPE |
                       Py_TPFLAGS_DISALLOW_INSTANTIATION,
                   slots};
  return PyType_FromSpec(&spec);
}

}  // namespace

Outcome none_if(bool has_succeeded) { return {has_succeeded ? Ref::to(Py_None) : Ref()}; }

Ref make_method(Method method, PyObject* twin) {
  if (library.method_type == nullptr) library.method_type = make_method_type();
  auto* const type = reinterpret_cast<PyTypeObject*>(library.method_type);
  Ref self(type == nullptr ? nullptr : PyType_GenericAlloc(type, 0));
  if (!self) return {};
  method_in(self).method = method;
  method_in(self).twin = Ref::to(twin).release();
  return self;
}

}  // namespace lockstep::child::native
