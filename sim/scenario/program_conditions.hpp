// The coverage conditions that unmodified programs declare while they run.
#pragma once

#include <string_view>

namespace lockstep::sim {

// The name of such a condition is this prefix and the message of the program's assertion.
inline constexpr std::string_view program_condition_prefix = "assertion: ";

}  // namespace lockstep::sim
