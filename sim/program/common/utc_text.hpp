// A time of the calendar as results write it.
#pragma once

#include <fmt/chrono.h>

#include <chrono>
#include <string>

namespace lockstep::sim {

// ISO 8601, to the second: "2026-12-18T13:41:54Z".
[[nodiscard]] inline std::string utc_text(std::chrono::system_clock::time_point when) {
  return fmt::format("{:%Y-%m-%dT%H:%M:%SZ}",
                     fmt::gmtime(std::chrono::system_clock::to_time_t(when)));
}

}  // namespace lockstep::sim
