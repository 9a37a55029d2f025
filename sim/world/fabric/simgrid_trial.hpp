// SimGrid ends the process where it does not take a platform: by abort(), with a backtrace. So that
// a scenario gets one line of its own, a platform is tried in a child process first.
#pragma once

#include <functional>
#include <string>

namespace lockstep::sim {

// Performs `attempt` in a child process. Empty where that comes to its end; otherwise what was
// thrown, or the first thing said before it died.
[[nodiscard]] std::string failure_of(const std::function<void()>& attempt);

}  // namespace lockstep::sim
