#include "sim/search/explore/pages.hpp"

#include <sys/mman.h>

#include <cstdint>
#include <new>

namespace lockstep::sim::explore {

void UnmapPages::operator()(void* pages) const { munmap(pages, bytes); }

void* map_pages(std::size_t bytes, bool huge) {
  const std::size_t spare = huge ? huge_page_bytes : 0;  // for the alignment
  void* const mapped =
      mmap(nullptr, bytes + spare, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
  if (mapped == MAP_FAILED) throw std::bad_alloc();
  if (!huge) return mapped;
  const std::size_t before = -reinterpret_cast<std::uintptr_t>(mapped) % huge_page_bytes;
  char* const pages = static_cast<char*>(mapped) + before;
  if (before > 0) munmap(mapped, before);
  munmap(pages + bytes, spare - before);
  madvise(pages, bytes, MADV_HUGEPAGE);  // a hint, which a kernel may refuse
  return pages;
}

}  // namespace lockstep::sim::explore
