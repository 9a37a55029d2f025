// A user's program may replace operator new, and need not replace the operator delete with a size.
#include <doctest/doctest.h>

#include <cstddef>
#include <cstdlib>
#include <new>

#include "support/allocator/small_blocks.hpp"

namespace {

constexpr std::size_t header_size = 16;  // free() would abort on such a block
int live_blocks = 0;

}  // namespace

[[gnu::noinline]] void* operator new(std::size_t size) {
  auto* const memory = static_cast<char*>(std::calloc(1, header_size + size));
  if (memory == nullptr) throw std::bad_alloc();
  ++live_blocks;
  return memory + header_size;
}

[[gnu::noinline]] void operator delete(void* memory) noexcept {
  if (memory == nullptr) return;
  --live_blocks;
  std::free(static_cast<char*>(memory) - header_size);
}

TEST_CASE("a program's own operators get every block") {
  lockstep::allocator::keep_small_blocks();
  for (const std::size_t size : {8U, 2000U, 100'000U}) {
    const int before = live_blocks;
    void *const plain = operator new(size), *const quiet = operator new(size, std::nothrow);
    const int allocated = live_blocks - before;
    operator delete(plain, size);
    operator delete(quiet, size);
    const int left = live_blocks - before;
    CHECK(allocated == 2);
    CHECK(left == 0);
  }
}
