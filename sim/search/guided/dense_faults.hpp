// Fills a short window of time with requests and faults. Only the kinds of fault that the protocol
// declares are used.
#pragma once

#include <cstdint>

#include "sim/search/guided/fault_writer.hpp"

namespace lockstep::sim::guided {

void add_dense_faults(const FaultWriter& writer, Window window);
// For a scenario that is continued from a step of `node` at the start of the window.
void add_branch_faults(const FaultWriter& writer, Window window, std::uint32_t node);
// Sometimes loses, delays or duplicates messages, in a window that already has other faults.
void add_noise(const FaultWriter& writer, Window window);

}  // namespace lockstep::sim::guided
