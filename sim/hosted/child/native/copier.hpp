// Copies a notice. The twin is copy_of() in _internal/copying.py.
#pragma once

#include "sim/hosted/child/native/python.hpp"

namespace lockstep::child::native {

// Takes scalars, enums, lists, tuples, dicts and dataclasses. Declines a value that refers to one
// of its parts twice, because the copy would have to do the same.
[[nodiscard]] Ref copy_of(PyObject* value);

}  // namespace lockstep::child::native
