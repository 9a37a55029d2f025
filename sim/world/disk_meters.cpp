#include "sim/world/disk_meters.hpp"

#include <algorithm>
#include <string>

#include "sim/scenario/capacities.hpp"
#include "sim/scenario/scenario.hpp"

namespace lockstep::sim {

std::uint64_t disk_bandwidth(const Scenario& scenario, std::uint32_t node) {
  const bool doubled = !scenario.doubled.empty() &&
                       is_doubled(scenario, Resource::disk, "n" + std::to_string(node + 1));
  return own_disk_bandwidth(scenario, NodeId(node + 1)) * (doubled ? 2 : 1);
}

DiskMeters::DiskMeters(const Scenario& scenario, Meters& meters) {
  if (!measures_disks(scenario)) return;
  disks_.reserve(scenario.nodes);
  for (std::uint32_t node = 1; node <= scenario.nodes; ++node)
    disks_.push_back({&meters.add(Resource::disk, "n" + std::to_string(node), 1, node - 1)});
}

void DiskMeters::crashed(std::uint32_t node, Instant now) {
  if (node >= disks_.size()) return;
  end_sync(disks_[node], now);
  disks_[node] = {disks_[node].meter};
}

void DiskMeters::finish(Instant now) {
  for (MeteredDisk& disk : disks_) {
    // Writes behind a sync of the usual length say nothing, unlike those behind a stalled one.
    if (disk.waiting > 0 && disk.syncing_since && now - *disk.syncing_since > longest_sync_ * 2)
      disk.meter->count_open(disk.oldest, disk.waiting, total_wait_ns(disk, now),
                             now - disk.oldest);
  }
  for (MeteredDisk& disk : disks_) end_sync(disk, now);
}

void DiskMeters::add_write(MeteredDisk& disk, Instant now) {
  if (disk.waiting++ == 0) disk.oldest = now;
  disk.after_oldest = disk.after_oldest + (now - disk.oldest);
}

double DiskMeters::total_wait_ns(const MeteredDisk& disk, Instant now) {
  return static_cast<double>((now - disk.oldest).ns()) * static_cast<double>(disk.waiting) -
         static_cast<double>(disk.after_oldest.ns());
}

void DiskMeters::begin_sync(MeteredDisk& disk, Instant now, Duration writing) {
  if (disk.waiting == 0) add_write(disk, now);  // the write that found the disk idle
  disk.meter->count(now, disk.waiting, total_wait_ns(disk, now), now - disk.oldest);
  disk = {disk.meter, now, writing};
}

void DiskMeters::end_sync(MeteredDisk& disk, Instant now) {
  if (!disk.syncing_since) return;
  longest_sync_ = std::max(longest_sync_, now - *disk.syncing_since);
  const Instant written = std::min(now, *disk.syncing_since + disk.writing);
  disk.meter->work(*disk.syncing_since, written);
  disk.meter->occupy(written, now);
  disk.syncing_since.reset();
}

}  // namespace lockstep::sim
