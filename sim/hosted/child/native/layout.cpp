#include "sim/hosted/child/native/layout.hpp"

namespace lockstep::child::native {

Layout::Layout(PyObject* kind) {
  if (kind == nullptr) return;
  Ref found = Ref::to(PyDict_GetItemWithError(library.layouts, kind));
  if (!found && PyErr_Occurred() == nullptr) found = Ref(PyObject_GetItem(library.layouts, kind));
  if (found != Py_None) tuple_ = std::move(found);
}

}  // namespace lockstep::child::native
