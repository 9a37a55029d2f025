// Measures where a node's CPU time goes, for `lockstep calibrate`. CPU time includes the kernel's
// work for this process, and does not grow while other processes use the core.
#pragma once

#include "core/quorum/signature.hpp"
#include "sim/real/control.hpp"

namespace lockstep::serve {

// The CPU time of the calling thread.
[[nodiscard]] Duration thread_cpu_time();

// A process has at most one, which only its main thread uses.
class CpuMeter {
 public:
  // Without `in_detail`, it measures only the totals, and costs nothing while the node runs.
  explicit CpuMeter(bool in_detail);
  CpuMeter(const CpuMeter&) = delete;
  CpuMeter& operator=(const CpuMeter&) = delete;
  ~CpuMeter();

  [[nodiscard]] bool in_detail() const { return in_detail_; }
  // A scheme that does the same, and reports its time to this meter.
  [[nodiscard]] quorum::Scheme timed(quorum::Scheme scheme);

  // Leaves the start-up of the process out of the totals.
  void start();
  void begin_step();
  // The time since begin_step(), without that of signatures and verifications.
  [[nodiscard]] Duration end_step();
  void add_sync(Duration time) { times_.syncing += {1, time}; }
  [[nodiscard]] real::ProcessTimes totals() const;

 private:
  // The thread's CPU time, without the time of these readings themselves.
  Duration read();

  const bool in_detail_;
  Duration reading_cost_;
  Duration readings_;  // their total time
  quorum::Scheme scheme_;
  real::ProcessTimes times_;
  Duration process_at_start_, children_at_start_, step_began_;
};

}  // namespace lockstep::serve
