// Measures how long the disks of a run are busy, and how long writes wait for a sync to begin.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "sim/world/utilisation.hpp"

namespace lockstep::sim {

// In bits per second, after `doubled`; 0: unlimited.
[[nodiscard]] std::uint64_t disk_bandwidth(const Scenario& scenario, std::uint32_t node);

class DiskMeters {
 public:
  // Measures nothing unless measures_disks(scenario).
  DiskMeters(const Scenario& scenario, Meters& meters);

  // The second copy of a twinned node is not measured.
  void write_waits(std::uint32_t node, Instant now) {
    if (node < disks_.size()) add_write(disks_[node], now);
  }
  // `writing` is the part of the sync's time that depends on its size.
  void sync_begins(std::uint32_t node, Instant now, Duration writing) {
    if (node < disks_.size()) begin_sync(disks_[node], now, writing);
  }
  void sync_ends(std::uint32_t node, Instant now) {
    if (node < disks_.size()) end_sync(disks_[node], now);
  }
  void crashed(std::uint32_t node, Instant now);
  void finish(Instant now);

 private:
  struct MeteredDisk {
    Meter* meter = nullptr;
    std::optional<Instant> syncing_since = {};
    Duration writing = {};
    std::uint64_t waiting = 0;   // writes for the next sync
    Instant oldest = {};         // the first of these writes
    Duration after_oldest = {};  // the sum of their distances from the first
  };
  static void add_write(MeteredDisk& disk, Instant now);
  static void begin_sync(MeteredDisk& disk, Instant now, Duration writing);
  static double total_wait_ns(const MeteredDisk& disk, Instant now);
  void end_sync(MeteredDisk& disk, Instant now);

  std::vector<MeteredDisk> disks_;
  Duration longest_sync_;  // that has ended
};

}  // namespace lockstep::sim
