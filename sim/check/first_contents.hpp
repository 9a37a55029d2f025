// The writes at the start of a history that stand for what a store held before its workload.
#pragma once

#include "sim/check/history.hpp"

namespace lockstep::sim {

inline constexpr const char* first_contents_reason = "first contents";

[[nodiscard]] inline bool is_first_contents(const HistoryOperation& operation) {
  return operation.reason == first_contents_reason;
}

}  // namespace lockstep::sim
