#include "sim/hosted/child/native/references.hpp"

namespace lockstep::child::native {
namespace {

struct ExpectedReferences {
  PyObject* list;
  Py_ssize_t next = 0;

  bool takes(PyObject* object) {
    return next < Py_SIZE(list) && PyList_GetItem(list, next++) == object;
  }
};

// Null if the garbage collector does not look into the object.
traverseproc traversal_of(PyObject* object) {
  PyTypeObject* const type = Py_TYPE(object);
  if (!PyType_IS_GC(type)) return nullptr;
  const auto is_collected = reinterpret_cast<inquiry>(PyType_GetSlot(type, Py_tp_is_gc));
  if (is_collected != nullptr && is_collected(object) == 0) return nullptr;
  return reinterpret_cast<traverseproc>(PyType_GetSlot(type, Py_tp_traverse));
}

}  // namespace

bool has_references(PyObject* dicts, PyObject* others, PyObject* expected) {
  ExpectedReferences keys{expected}, rest{expected};
  for (Py_ssize_t i = 0; i < Py_SIZE(dicts); ++i) {
    if (!PyDict_Check(PyList_GetItem(dicts, i))) return false;
    rest.next += PyDict_Size(PyList_GetItem(dicts, i));
  }
  for (Py_ssize_t i = 0; i < Py_SIZE(dicts); ++i) {
    PyObject *const dict = PyList_GetItem(dicts, i), *key = nullptr, *value = nullptr;
    for (Py_ssize_t position = 0; PyDict_Next(dict, &position, &key, &value) != 0;) {
      if (!keys.takes(key) || !rest.takes(value)) return false;
    }
  }
  const visitproc differs = [](PyObject* object, void* references) {
    return static_cast<ExpectedReferences*>(references)->takes(object) ? 0 : 1;
  };
  for (Py_ssize_t i = 0; i < Py_SIZE(others); ++i) {
    PyObject* const object = PyList_GetItem(others, i);
    const traverseproc traverse = traversal_of(object);
    if (traverse != nullptr && traverse(object, differs, &rest) != 0) return false;
  }
  return rest.next == Py_SIZE(expected);
}

}  // namespace lockstep::child::native
