#include "node/store/driver_memory.hpp"

#include <cstdlib>
#include <cstring>

#ifdef __GLIBC__
#include <malloc.h>
#endif

#include <algorithm>

namespace lockstep::node {

void keep_memory_for(std::size_t body_bytes) {
#ifdef __GLIBC__
  constexpr std::size_t mebibyte = 1024 * 1024;
  constexpr int default_mmap_max = 65536;
  const std::size_t kept = std::clamp(10 * body_bytes, 4 * mebibyte, 160 * mebibyte);
  mallopt(M_MMAP_THRESHOLD, 32 * mebibyte);
  mallopt(M_TRIM_THRESHOLD, static_cast<int>(kept + 16 * mebibyte));
  if (body_bytes <= mebibyte) return;
  mallopt(M_MMAP_MAX, 0);  // from the heap, where it stays
  if (void* const memory = std::malloc(kept)) {
    std::memset(memory, 1, kept);
    asm volatile("" : : "r"(memory) : "memory");  // or the compiler finds that nobody reads it
    std::free(memory);
  }
  mallopt(M_MMAP_MAX, default_mmap_max);
#else
  (void)body_bytes;
#endif
}

}  // namespace lockstep::node
