// Tells whether a loaded protocol is unchanged. The twin is _Snapshot in _internal/reuse.py.
#pragma once

#include "sim/hosted/child/native/python.hpp"

namespace lockstep::child::native {

// Whether `expected` has exactly the keys of the dicts, then their values, and then the objects to
// which the others refer, as gc.get_referents() finds them. All three are lists.
[[nodiscard]] bool has_references(PyObject* dicts, PyObject* others, PyObject* expected);

}  // namespace lockstep::child::native
