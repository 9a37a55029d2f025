// The workload of a file search. It has no clients: the peers search and fetch themselves. The keys
// that it shares with other workloads are in Scenario::workload, and its own keys are read here.
#pragma once

#include <cstdint>
#include <optional>

#include "core/base/time.hpp"

namespace lockstep::sim {

class Reader;
struct ProtocolFormat;
struct Scenario;
struct Workload;

struct FileWorkload {
  std::uint32_t copies = 1;       // of each file, on different peers
  std::uint32_t liars = 0;        // peers; fewer than all
  std::uint32_t free_riders = 0;  // peers
  std::uint8_t strategy = 0;      // the place in ProtocolFormat::search_strategies
};

[[nodiscard]] bool takes_file_workload(const ProtocolFormat& format);

// Takes its keys from `workload`, and leaves the others.
[[nodiscard]] FileWorkload read_file_workload(Reader& workload, const ProtocolFormat& format,
                                              std::uint32_t nodes);
// None if the scenario has no such workload.
[[nodiscard]] std::optional<FileWorkload> file_workload_of(const Scenario& scenario);

// All requests and files are generated before the run, so this throws ScenarioError if they would
// fill the memory. REQUIRES: `load` has a rate.
void refuse_oversized_files(const Reader& workload, const Workload& load, const FileWorkload& files,
                            std::uint32_t nodes, Duration duration);

}  // namespace lockstep::sim
