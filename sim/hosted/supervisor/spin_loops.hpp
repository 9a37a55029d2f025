// Recognises a thread of a server that polls memory without a system call, and holds it back at a
// point that is the same in every run.
//
// A thread that has computed for a while is followed instruction by instruction. If its registers
// go through a cycle, it makes no progress, so the real time that it has spent does not matter.
// It then pauses at a fixed place of the cycle. After each pause it makes one more round.
#pragma once
#ifdef __x86_64__

#include <cstdint>
#include <map>
#include <optional>
#include <vector>

#include "sim/hosted/supervisor/program_state.hpp"

namespace lockstep::sim::supervisor {

class SpinLoops {
 public:
  explicit SpinLoops(Jobs& jobs) : jobs_(jobs) {}

  // Resumes the thread with the signal, and returns the status of its next stop. A thread that
  // spins is reported as interrupted, and is due for a pause.
  int run(Thread& thread, int signal);

 private:
  using States = std::vector<std::uint64_t>;  // hashes of the registers after each instruction
  struct Spin {
    States cycle;
    Instant since;
  };

  // Each of these returns the status for run(), or nothing if the thread can go on.
  std::optional<int> advance(Thread& thread);
  std::optional<int> search(Thread& thread);
  std::optional<int> follow(Thread& thread, const States& expected, Spin spin);
  void watch_length(const Thread& thread, Instant since);

  Jobs& jobs_;
  std::map<pid_t, Spin> spins_;  // of the threads that are paused in a cycle
};

}  // namespace lockstep::sim::supervisor

#endif
