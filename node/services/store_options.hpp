// Where a service keeps its records.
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
[[nodiscard]] inline net::MachineLog& open_service_log(net::SharedLog& log, const Config& config,
                                                       ServiceId service,
                                                       std::uint64_t largest_segment) {
  net::StorageOptions options;
  options.folder = config.data + "/" + std::string(name_of(service));
  options.cluster = config.cluster;
  options.node = config.id;
  options.segment_bytes = std::min(config.segment_bytes, largest_segment);
  options.memory_bytes = free_memory();
  return log.open(machine_id(service), options);
}

}  // namespace lockstep::node
