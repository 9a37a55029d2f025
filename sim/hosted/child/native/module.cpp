// The module _lockstep_native, which _internal/native.py loads and describes.
#include <array>
#include <new>

#include "sim/hosted/child/native/copier.hpp"
#include "sim/hosted/child/native/effects.hpp"
#include "sim/hosted/child/native/hosting.hpp"
#include "sim/hosted/child/native/reader.hpp"
#include "sim/hosted/child/native/references.hpp"
#include "sim/hosted/child/native/steps.hpp"
#include "sim/hosted/child/native/writer.hpp"

namespace lockstep::child::native {
namespace {

// Change this and native.py's VERSION together, whenever the two must change together.
constexpr long module_version = 1;

Ref refuse(const char* reason) {
  PyErr_SetString(PyExc_TypeError, reason);
  return {};
}

template <class Function>
PyCFunction erased(Function* function) {
  return reinterpret_cast<PyCFunction>(reinterpret_cast<void (*)()>(function));
}

// method(twin)
Ref method_for(Arguments arguments) {
  constexpr std::pair<std::string_view, Method> methods[] = {
      {"peers", peers},
      {"send", send},
      {"send_when_durable", send_when_durable},
      {"set_timer", set_timer},
      {"cancel_timer", cancel_timer},
      {"persist", persist},
      {"reply", reply},
      {"notify", notify},
      {"result", result},
      {"respond", respond}};
  const Ref wanted(PyObject_GetAttrString(arguments[0], "__name__"));
  for (const auto& [name, method] : methods) {
    if (text_of(wanted) == name && PyType_GetSlot(Py_TYPE(arguments[0]), Py_tp_descr_get))
      return make_method(method, arguments[0]);
  }
  return refuse("expected a function that has a native twin");
}

// configure(layouts, dumps, scan, copy_of, Notice, determinism, getattr, Enum, violation_from)
Ref configure(Arguments arguments) {
  if (!PyDict_Check(arguments[0]) || !PyType_Check(arguments[4]) || !PyType_Check(arguments[7]))
    return refuse("expected a dict of layouts, and the classes Notice and Enum");
  const std::array places{&library.layouts, &library.dumps,       &library.scan,
                          &library.copy_of, &library.notice,      &library.determinism,
                          &library.getattr, &library.enumeration, &library.violation_from};
  for (std::size_t i = 0; i < places.size(); ++i)
    Py_XDECREF(std::exchange(*places[i], Ref::to(arguments[i]).release()));
  return Ref::to(Py_None);
}

Ref none_if_declined(Ref value) {
  return value || !may_decline() ? std::move(value) : Ref::to(Py_None);
}

// payload(value)
Ref write_payload(Arguments arguments) {
  Writer writer;
  const bool is_written = writer.payload(Layout(type_of(arguments[0])), arguments[0]);
  return none_if_declined(is_written ? writer.finish() : Ref());
}

// decode(kind, text, checks_types)
Ref decode_body(Arguments arguments) {
  const auto text = text_of(arguments[1]);
  Reader reader(text.value_or(""));
  if (arguments[2] == Py_True) reader.check_types();
  Ref value = text ? reader.record(arguments[0]) : Ref();
  return none_if_declined(reader.is_done() ? std::move(value) : Ref());
}

// copy(value)
Ref copy_value(Arguments arguments) { return none_if_declined(copy_of(arguments[0])); }

// has_references(dicts, others, expected)
Ref compare_references(Arguments arguments) {
  for (PyObject* const list : arguments) {
    if (!PyList_Check(list)) return refuse("expected three lists");
  }
  return Ref(PyBool_FromLong(has_references(arguments[0], arguments[1], arguments[2])));
}

template <Ref (*Function)(Arguments), std::size_t Count>
PyMethodDef module_function(const char* name) {
  const auto enter = [](PyObject*, PyObject* const* values, Py_ssize_t count) noexcept {
    if (count != Count) return refuse("wrong number of arguments").release();
    if (Function != configure && library.layouts == nullptr)
      return refuse("call configure() first").release();
    try {
      return Function({values, Count}).release();
    } catch (const std::bad_alloc&) {
      return PyErr_NoMemory();
    }
  };
  return {name, erased(+enter), METH_FASTCALL, nullptr};
}

Ref make_module() {
  static std::array functions{module_function<configure, 9>("configure"),
                              module_function<method_for, 1>("method"),
                              module_function<write_payload, 1>("payload"),
                              module_function<decode_body, 3>("decode"),
                              module_function<copy_value, 1>("copy"),
                              module_function<compare_references, 3>("has_references"),
                              module_function<is_hosted, 0>("is_hosted"),
                              module_function<serve_host, 1>("serve_host"),
                              module_function<call_host, 1>("call_host"),
                              PyMethodDef{}};
  static PyModuleDef definition{PyModuleDef_HEAD_INIT,
                                "_lockstep_native",
                                nullptr,
                                -1,
                                functions.data(),
                                nullptr,
                                nullptr,
                                nullptr,
                                nullptr};
  Ref module(make_constants() ? PyModule_Create(&definition) : nullptr);
  if (!module || PyModule_AddIntConstant(module, "VERSION", module_version) != 0) return {};
  return module;
}

}  // namespace
}  // namespace lockstep::child::native

PyMODINIT_FUNC PyInit__lockstep_native() {
  return lockstep::child::native::make_module().release();
}
