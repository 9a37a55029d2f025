// A counter in shared memory, with which a forked worker shows its parent that it makes progress.
#pragma once

#include <atomic>
#include <cstdint>

namespace lockstep::sim {

class Heartbeat {
 public:
  Heartbeat();  // before the fork; throws std::system_error
  ~Heartbeat();
  Heartbeat(const Heartbeat&) = delete;
  Heartbeat& operator=(const Heartbeat&) = delete;

  // Only one process may call this.
  void beat() { count_->store(count() + 1, std::memory_order_relaxed); }
  [[nodiscard]] std::uint64_t count() const { return count_->load(std::memory_order_relaxed); }

  // Null unless this process is a worker whose parent watches its progress.
  static inline Heartbeat* current = nullptr;

 private:
  std::atomic<std::uint64_t>* count_;
};

}  // namespace lockstep::sim
