// The time of day, for machines that date what they keep.
#pragma once

#include <chrono>
#include <cstdint>

#include "core/base/time.hpp"

namespace lockstep::node {

// Since 1970. It may be set back.
[[nodiscard]] inline Instant wall_clock() {
  const auto wall = std::chrono::system_clock::now().time_since_epoch();
  return Instant(std::chrono::duration_cast<std::chrono::nanoseconds>(wall).count());
}

[[nodiscard]] constexpr Duration days(std::uint32_t count) {
  return seconds(std::int64_t{count} * 86'400);
}

}  // namespace lockstep::node
