// Builds the wire encoding of an Event (core/base/machine.hpp) from parts that are already encoded.
#pragma once

#include <string>
#include <vector>

#include "core/base/machine.hpp"
#include "core/wire/codec.hpp"

namespace lockstep::sim {

// The alternatives of Event, by their index.
inline constexpr char started_index = 0, received_index = 1, timer_index = 2, persisted_index = 4;

[[nodiscard]] inline std::string started_event(const std::vector<std::string>& records) {
  std::string event{started_index};
  wire::encode(records.size(), event);
  for (const std::string& record : records) {
    event += record;
    if (record.empty()) event += '\0';  // an element of a vector takes at least one byte
  }
  return event;
}

[[nodiscard]] inline std::string received_event(NodeId from, std::string_view message) {
  std::string event{received_index};
  wire::encode(from, event);
  event += message;
  return event;
}

[[nodiscard]] inline std::string timer_event(const std::string& timer, TimerEpoch epoch) {
  std::string event = timer_index + timer;
  wire::encode(epoch, event);
  return event;
}

[[nodiscard]] inline std::string persisted_event(RecordSeq upto) {
  std::string event{persisted_index};
  wire::encode(upto, event);
  return event;
}

}  // namespace lockstep::sim
