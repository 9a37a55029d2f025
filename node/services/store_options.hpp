// Where a guest keeps its records.
#pragma once

#include <algorithm>
#include <cstdint>
#include <string>

#include "net/storage/shared_log.hpp"
#include "node/config/config.hpp"
#include "node/services/kinds.hpp"
#include "node/system/free_memory.hpp"

namespace lockstep::node {

// `largest_segment`: of its own log, in format 1. Throws net::StorageFailed.
[[nodiscard]] inline net::MachineLog& open_guest_log(net::SharedLog& log, const Config& config,
                                                     Guest guest, std::uint64_t largest_segment) {
  net::StorageOptions options;
  options.folder = config.data + "/" + std::string(name_of(guest));
  options.cluster = config.cluster;
  options.node = config.id;
  options.segment_bytes = std::min(config.segment_bytes, largest_segment);
  options.memory_bytes = free_memory();
  return log.open(machine_id(guest), options);
}

}  // namespace lockstep::node
