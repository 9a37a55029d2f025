// FaultType: one kind of fault, as a row of the table of traits.
#pragma once

#include <string_view>

#include "sim/scenario/fault_traits.hpp"

namespace lockstep::sim {

class FaultType {
 public:
  constexpr explicit FaultType(const FaultTraits& row) : row_(&row) {}
  // A key that the table lacks is a request.
  [[nodiscard]] static FaultType of(std::string_view key) { return FaultType(fault_traits(key)); }

  const FaultTraits* operator->() const { return row_; }
  friend bool operator==(FaultType, FaultType) = default;

  // The kinds for which a search has a move of its own. Other kinds need no name here.
  static const FaultType request, partition, cut, isolate, swizzle, clog, lose, duplicate, reorder,
      delay, slow_link, throttle, pause, clock, heal, resume, restart, kill, crash, torn, slow_disk,
      stall_disk, full_disk, fail_sync, traitor, twins;

 private:
  const FaultTraits* row_;
};

}  // namespace lockstep::sim
