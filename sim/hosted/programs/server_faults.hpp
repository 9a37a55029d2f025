// What the faults of sim/scenario/server_faults.hpp leave in a Server, and what they mean for the
// verdict. server_faults.cpp has the members of Server that carry them out.
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "sim/hosted/programs/launch.hpp"
#include "sim/world/remarks.hpp"

namespace lockstep::sim::programs {

// What is in progress on a node. It all ends with a kill or a power failure.
struct Maintenance {
  // The time limit of a graceful stop, or of a task that runs alone. All instants are on the node's
  // clock.
  std::optional<Instant> kill_due;
  Instant stop_began;
  bool is_start_awaited = false;
  std::deque<std::string> tasks;  // the first one may be running
  enum class Task : std::uint8_t { none, beside_server, alone } running_task = Task::none;
  std::deque<std::pair<Instant, Arguments>> killed_commands;  // with the times of their next starts
  bool has_lost_child = false;
  Instant child_lost_at;
  Instant task_began;  // on the clock of the log
};

struct DiskDamage {
  bool has_lost_data = false;
  bool is_corrupt = false;  // the files in use are not as the server left them, and are not new

  // Serves to undo the damage if the server refuses to work with it.
  struct Backup {
    DiskImage files;
    bool is_of_intact_disk = false, is_of_wipe = false;
    bool is_outdated = false;  // the node has sent data since
    std::uint32_t refusals = 0;
  };
  std::optional<Backup> backup;
  Instant lost_at = {};  // when the loss began
};

struct FaultRecord {
  Remarks remarks;
  std::map<std::string, bool> tasks;  // those that were ordered, and whether they ever succeeded
  bool has_refused_wipe = false;
};

}  // namespace lockstep::sim::programs
