#include "sim/hosted/child/native/copier.hpp"

#include <algorithm>
#include <vector>

#include "sim/hosted/child/native/layout.hpp"

namespace lockstep::child::native {
namespace {

bool is_constant(PyObject* value) {
  return PyLong_CheckExact(value) || PyUnicode_CheckExact(value) || value == Py_None ||
         PyBool_Check(value) || PyFloat_CheckExact(value) || PyBytes_CheckExact(value) ||
         PyObject_TypeCheck(value, reinterpret_cast<PyTypeObject*>(library.enumeration));
}

class Copier {
 public:
  Ref copy(PyObject* value, int depth) {
    if (is_constant(value)) return Ref::to(value);
    if (depth > max_depth) return {};
    Ref copied = Items(value).is_valid()    ? sequence(value, depth + 1)
                 : PyDict_CheckExact(value) ? dict(value, depth + 1)
                                            : record(value, depth + 1);
    if (depth > 0 && copied != value) originals_.push_back(value);
    return copied;
  }

  [[nodiscard]] bool has_copied_twice() {
    std::sort(originals_.begin(), originals_.end(), std::less<>());
    return std::adjacent_find(originals_.begin(), originals_.end()) != originals_.end();
  }

 private:
  // A tuple of immutable values is its own copy.
  Ref sequence(PyObject* value, int depth) {
    const Items items(value);
    Ref list(PyList_New(0));
    bool is_same = true;
    for (Py_ssize_t i = 0; list && i < items.size(); ++i) {
      const Ref item = items[i], copied = copy(item, depth);
      if (!append(list, copied)) return {};
      is_same = is_same && copied == item;
    }
    if (!list || PyList_CheckExact(value)) return list;
    return is_same ? Ref::to(value) : Ref(PyList_AsTuple(list));
  }

  bool each_entry(PyObject* entries, int depth, const auto& store) {
    PyObject *key = nullptr, *item = nullptr;
    for (Py_ssize_t position = 0; PyDict_Next(entries, &position, &key, &item) != 0;) {
      const Ref kept_key = Ref::to(key), kept_item = Ref::to(item), new_key = copy(key, depth);
      const Ref new_item = new_key ? copy(item, depth) : Ref();
      if (!new_item || store(new_key, new_item) != 0) return false;
    }
    return true;
  }

  Ref dict(PyObject* value, int depth) {
    Ref copied(PyDict_New());
    const auto store = [&](PyObject* key, PyObject* item) {
      return PyDict_SetItem(copied, key, item);
    };
    if (!copied || !each_entry(value, depth, store)) return {};
    return copied;
  }

  Ref record(PyObject* value, int depth) {
    const Layout layout(type_of(value));
    if (!layout || !layout.copies_plainly()) return {};
    const Ref attributes = attribute(value, library.dict);
    if (!attributes || !PyDict_Check(attributes)) return {};
    Ref copied = make_instance(type_of(value));
    const auto store = [&](PyObject* name, PyObject* item) {
      return PyObject_GenericSetAttr(copied, name, item);
    };
    if (!copied || !each_entry(attributes, depth, store)) return {};
    return copied;
  }

  std::vector<PyObject*> originals_;
};

}  // namespace

Ref copy_of(PyObject* value) {
  Copier copier;
  Ref copied = copier.copy(value, 0);
  if (copier.has_copied_twice()) return {};
  return copied;
}

}  // namespace lockstep::child::native
