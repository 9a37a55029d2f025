// The reason that a run gives for a condition of expect.sometimes that it has not met.
#pragma once

#include <string>

namespace lockstep::sim {

[[nodiscard]] inline std::string never_seen_text(const std::string& condition) {
  return "never seen: " + condition;
}

}  // namespace lockstep::sim
