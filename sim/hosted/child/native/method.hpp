// A native method that takes the place of a method of the library, and calls it when it declines.
#pragma once

#include "sim/hosted/child/native/python.hpp"

namespace lockstep::child::native {

struct Outcome {
  Ref value;  // null after an exception
  bool is_declined = false;
};

// Nothing has changed, and the twin is to be called.
inline Outcome declined() { return {{}, true}; }
// The method returns None, or has raised an exception.
[[nodiscard]] Outcome none_if(bool has_succeeded);

using Method = Outcome (*)(PyObject* self, Arguments arguments);

// An attribute for a class. Only a direct call, as in `self.send(...)`, is native. Any other use
// yields the twin, so a protocol that stores, copies or prints the method sees no difference.
[[nodiscard]] Ref make_method(Method method, PyObject* twin);

}  // namespace lockstep::child::native
