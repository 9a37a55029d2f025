// Runs the checks after a step that is not traced. The twin is Session.after_step.
#pragma once

#include "sim/hosted/child/native/writer.hpp"

namespace lockstep::child::native {

// Writes the answer's members. Never declines, and returns false after an exception.
[[nodiscard]] bool run_checks(PyObject* session, bool with_liveness, Writer& answer);

}  // namespace lockstep::child::native
