// UpkeepSchedule: when a Coordinator probes the groups and when it scans the leases.
#pragma once

#include <algorithm>

#include "core/base/time.hpp"

namespace lockstep::node {

class UpkeepSchedule {
 public:
  UpkeepSchedule(Duration between_probes, Duration between_scans)
      : between_probes_(between_probes), between_scans_(between_scans) {}

  // Runs the tasks that are due. Scans take at most a twentieth of the time. Their rests do not
  // delay the probes, on which the member's readiness depends.
  void run(const auto& clock, const auto& probe, const auto& scan) {
    const Instant now = clock();
    if (now >= next_probe_) {
      next_probe_ = now + between_probes_;
      probe();
    }
    if (now < next_scan_) return;
    scan(now);
    next_scan_ = now + std::max(between_scans_, (clock() - now) * 20);
  }

 private:
  Duration between_probes_, between_scans_;
  Instant next_probe_, next_scan_;
};

}  // namespace lockstep::node
