// A crash point of an unmodified server lies just before each call that changes or syncs a file.
#pragma once

#include <string_view>

namespace lockstep::sim {

// A trigger that waits for one waits for a message whose name has this prefix. Trigger::index is
// the number of the point, counted from the fault's `from`.
inline constexpr std::string_view crash_point_prefix = "crash point ";

}  // namespace lockstep::sim
