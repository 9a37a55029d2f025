// Takes a step, and writes its answer.
#pragma once

#include <string_view>

#include "sim/hosted/child/native/method.hpp"

namespace lockstep::child::native {

// As Program.respond. Takes only short steps, for which the twin is Dispatcher.short_step.
Outcome respond_to_line(PyObject* program, std::string_view line);
Outcome respond(PyObject* program, Arguments arguments);
// As Session.result.
Outcome result(PyObject* session, Arguments arguments);

}  // namespace lockstep::child::native
