// How the text of a violation refers to an operation.
#pragma once

#include <cstdint>
#include <string>

namespace lockstep::sim {

// The IDs of a scenario's own requests lie above this number (RunState::request_id).
inline constexpr std::uint64_t scenario_request_base = std::uint64_t{0xFFFFFF} << 40;

// "#3" for a client's operation, and "#r3" for the scenario's own request, as in a report.
[[nodiscard]] inline std::string operation_label(std::uint64_t id) {
  return id > scenario_request_base ? "#r" + std::to_string(id - scenario_request_base)
                                    : "#" + std::to_string(id);
}

}  // namespace lockstep::sim
