// The interpreter's side of host_link.hpp. Each function is one of the module.
#pragma once

#include "sim/hosted/child/native/python.hpp"

namespace lockstep::child::native {

// is_hosted(): whether the simulator has started this interpreter within its own process.
Ref is_hosted(Arguments arguments);
// serve_host(program): answers all commands with program.respond. Does not return.
Ref serve_host(Arguments arguments);
// call_host(line): sends a call, and returns the result as bytes.
Ref call_host(Arguments arguments);

}  // namespace lockstep::child::native
