// The methods with which a machine emits effects. The twins are those of Machine in machine.py.
#pragma once

#include "sim/hosted/child/native/method.hpp"

namespace lockstep::child::native {

Outcome peers(PyObject* machine, Arguments arguments);
Outcome send(PyObject* machine, Arguments arguments);
Outcome send_when_durable(PyObject* machine, Arguments arguments);
Outcome set_timer(PyObject* machine, Arguments arguments);
Outcome cancel_timer(PyObject* machine, Arguments arguments);
Outcome persist(PyObject* machine, Arguments arguments);
Outcome reply(PyObject* machine, Arguments arguments);
Outcome notify(PyObject* machine, Arguments arguments);

}  // namespace lockstep::child::native
