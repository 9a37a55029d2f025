#include "node/store/driver_memory.hpp"

#include <cstdlib>
#include <cstring>

#ifdef __GLIBC__
#include <malloc.h>
#endif

#include <algorithm>

#include "node/store/memory_limits.hpp"

namespace lockstep::node {

bool overfills_queue(const Config& config, const net::Transport& transport, NodeId to,
                     std::size_t message_bytes) {
  constexpr std::size_t small_message = std::size_t{32} << 10;
  if (message_bytes <= small_message) return false;
  static const std::size_t usual_limit = net::TransportOptions().queue_bytes;
  const std::uint64_t limit = std::max(safe_memory_budget(config) / 4, std::uint64_t{8} << 20);
  if (limit >= usual_limit) return false;
  return std::ranges::any_of(transport.status(), [&](const net::PeerStatus& peer) {
    return peer.id == to && peer.queued_bytes > limit;
  });
}

void keep_memory_for(const Config& config) {
  const std::size_t body_bytes = config.body_bytes;
#ifdef __GLIBC__
  constexpr std::size_t mebibyte = 1024 * 1024;
  constexpr int default_mmap_max = 65536;
  if (body_bytes <= mebibyte && safe_memory_budget(config) < 128 * mebibyte) {
    mallopt(M_MMAP_THRESHOLD, mebibyte / 4);
    return;
  }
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
