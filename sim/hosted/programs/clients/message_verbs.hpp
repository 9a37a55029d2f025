// The operations on queues and on logs with offsets.
#pragma once

#include <cstdint>
#include <optional>

#include "core/text/parse_number.hpp"
#include "sim/check/history.hpp"

namespace lockstep::sim::programs {

inline constexpr const char *enqueue_verb = "enqueue", *dequeue_verb = "dequeue";
// A send has its offset in `found`. A poll has its first offset in `value`, and in `found` a JSON
// list of [offset, message], unless that list is empty.
inline constexpr const char *send_verb = "send", *poll_verb = "poll";

// Nothing if the poll has yet to get the position of its client.
[[nodiscard]] inline std::optional<std::int64_t> first_offset_of(const HistoryOperation& poll) {
  return text::parse_number<std::int64_t>(poll.value);
}

}  // namespace lockstep::sim::programs
