// A replacement for the kernel's vDSO, through which a program reads the virtual clock without
// stopping. It lives in memory that the supervisor shares with all processes of one program.
#pragma once
#ifdef __x86_64__

#include <time.h>

#include <array>
#include <atomic>
#include <cstddef>
#include <cstdint>

namespace lockstep::sim::supervisor {

class Vdso {
 public:
  // In nanoseconds. clock_gettime() adds the time of one reading to `now`, and returns the sum plus
  // the clock's origin. It counts `limit` down, and below 0 it makes the system call instead.
  struct Clock {
    std::atomic<std::int64_t> now;
    std::int64_t limit, reading_time;
    std::array<std::int64_t, CLOCK_TAI + 1> origins;  // by clock id
    std::int64_t spread;  // a mask for the hash of `now` that is added to `reading_time`
  };

  Vdso();
  ~Vdso();
  Vdso(const Vdso&) = delete;
  Vdso& operator=(const Vdso&) = delete;

  // Null if the host refuses shared memory. Runs are then slower, but give the same results.
  [[nodiscard]] Clock* clock() const;
  [[nodiscard]] int segment() const { return segment_; }  // for shmat()

  // The segment also has room for the arguments of calls that the supervisor changes.
  static constexpr std::size_t spare_offset = 8192, spare_size = 32 << 10;
  // After that come the code and the data of go_streams.cpp.
  static constexpr std::size_t streams_offset = spare_offset + spare_size, streams_size = 576 << 10;
  [[nodiscard]] char* start() const { return reinterpret_cast<char*>(memory_); }

 private:
  struct Memory;
  int segment_;
  Memory* memory_ = nullptr;
};

}  // namespace lockstep::sim::supervisor

#endif
