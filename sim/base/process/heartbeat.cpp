#include "sim/base/process/heartbeat.hpp"

#include <sys/mman.h>

#include <cerrno>
#include <new>
#include <system_error>

namespace lockstep::sim {

Heartbeat::Heartbeat() {
  void* const memory =
      mmap(nullptr, sizeof *count_, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
  if (memory == MAP_FAILED)
    throw std::system_error(errno, std::generic_category(), "cannot share memory with a worker");
  count_ = new (memory) std::atomic<std::uint64_t>(0);
}

Heartbeat::~Heartbeat() { munmap(count_, sizeof *count_); }

}  // namespace lockstep::sim
