// Lets the workers of a campaign run an instrumented copy of a protocol's executable.
#pragma once

namespace lockstep::child {

// If this environment variable is set, it names the file that is started in place of the program.
inline constexpr const char* substitute_variable = "_LOCKSTEP_SUBSTITUTE";

}  // namespace lockstep::child
