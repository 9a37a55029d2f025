#include "support/allocator/small_blocks.hpp"

#include <malloc.h>
#include <sys/mman.h>
#include <unistd.h>

#include <array>
#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <new>
#include <utility>

#ifdef __has_feature
#define LOCKSTEP_CLANG_SANITIZES __has_feature(address_sanitizer) || __has_feature(thread_sanitizer)
#endif

#if defined(__SANITIZE_ADDRESS__) || defined(__SANITIZE_THREAD__) || LOCKSTEP_CLANG_SANITIZES

void lockstep::allocator::keep_small_blocks() {}
void lockstep::allocator::keep_freed_pages() {}

#else

namespace lockstep::allocator {
namespace {

// glibc's blocks hold 24, 40, 56, … bytes.
constexpr std::size_t step = 16, largest = 1032, kept_bytes = std::size_t{128} * 1024;
constexpr std::size_t size_class(std::size_t size) { return size <= 24 ? 1 : (size + 7) / step; }
constexpr std::size_t bytes_of(std::size_t of_class) { return of_class * step + 8; }

struct Block {
  Block* next;
};
struct Shelf {
  Block* first = nullptr;
  std::size_t room = 0;  // for so many more
};
constinit thread_local std::array<Shelf, size_class(largest) + 1> shelves;

// Of larger sizes the latest block alone. There are 61 places, since the sizes of a vector that
// doubles then meet in none.
constexpr std::size_t largest_single = std::size_t{32} * 1024 + 8, places = 61;
struct Single {
  void* memory = nullptr;
  std::size_t of_class = 0;
};
constinit thread_local std::array<Single, places> singles;
constinit thread_local bool keeps_singles = false;

[[gnu::noinline]] void release(void* memory) noexcept;

[[gnu::always_inline]] inline void give_back(void* memory, std::size_t of_class) noexcept {
  if (of_class >= shelves.size()) {
    if (keeps_singles && of_class <= size_class(largest_single))
      memory = std::exchange(singles[of_class % places], {memory, of_class}).memory;
    return release(memory);
  }
  if (shelves[of_class].room == 0) return release(memory);
  Shelf& shelf = shelves[of_class];
  --shelf.room;
  shelf.first = new (memory) Block{shelf.first};
}

constexpr int mapped_from = 32 << 20;  // the largest threshold that glibc accepts
bool wants_huge_pages = false;

[[gnu::noinline]] void* allocate(std::size_t size) {
  auto* const memory = static_cast<char*>(std::malloc(size));
  if (memory == nullptr) throw std::bad_alloc();
  if (size >= std::size_t{mapped_from} && wants_huge_pages) {
    const auto page = static_cast<std::size_t>(getpagesize());
    const std::size_t offset = reinterpret_cast<std::uintptr_t>(memory) % page;
    madvise(memory - offset, size + offset, MADV_HUGEPAGE);  // a hint, which a kernel may refuse
  }
  return memory;
}

}  // namespace
}  // namespace lockstep::allocator

using namespace lockstep::allocator;  // the operators below must be global

extern "C" void* lockstep_new(std::size_t size) {
  if (size <= largest) {
    Shelf& shelf = shelves[size_class(size)];
    if (Block* const block = shelf.first) {
      shelf.first = block->next;
      __builtin_prefetch(shelf.first);
      ++shelf.room;
      return block;
    }
    size = bytes_of(size_class(size));
  } else if (size <= largest_single) {
    Single& single = singles[size_class(size) % places];
    if (single.of_class == size_class(size)) return std::exchange(single, {}).memory;
    size = bytes_of(size_class(size));
  }
  return allocate(size);
}

// The class that it is large enough for.
extern "C" void lockstep_delete(void* memory) noexcept {
  if (memory != nullptr) give_back(memory, (malloc_usable_size(memory) - 8) / step);
}

// The operators are weak, so that a user's program may have its own.
[[gnu::weak, gnu::alias("lockstep_new")]] void* operator new(std::size_t size);
[[gnu::weak, gnu::alias("lockstep_delete")]] void operator delete(void* memory) noexcept;

namespace lockstep::allocator {
namespace {

// Volatile, because the compiler assumes that two functions have different addresses.
void* (*volatile const linked_new)(std::size_t) = ::operator new;
void (*volatile const linked_delete)(void*) = ::operator delete;

bool is_replaced() { return linked_new != lockstep_new || linked_delete != lockstep_delete; }

void release(void* memory) noexcept {
  linked_delete == lockstep_delete ? std::free(memory) : ::operator delete(memory);
}

}  // namespace
}  // namespace lockstep::allocator

void lockstep::allocator::keep_small_blocks() {
  if (is_replaced()) return;
  for (std::size_t i = 1; i < shelves.size(); ++i) shelves[i].room = kept_bytes / bytes_of(i);
  keeps_singles = true;
}

void lockstep::allocator::keep_freed_pages() {
  mallopt(M_MMAP_THRESHOLD, mapped_from);
  mallopt(M_TRIM_THRESHOLD, 256 << 20);
  wants_huge_pages = true;
}

[[gnu::weak]] void* operator new(std::size_t size, const std::nothrow_t&) noexcept {
  try {
    return ::operator new(size);
  } catch (const std::bad_alloc&) {
    return nullptr;
  }
}

[[gnu::weak]] void operator delete(void* memory, std::size_t size) noexcept {
  if (memory != nullptr) give_back(memory, size_class(size));
}

#endif
