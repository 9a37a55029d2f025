// Zeroed memory for the large tables of a search, which are read in random order. Large blocks use
// huge pages, so that a look-up seldom has to wait for the page table as well.
#pragma once

#include <cstddef>
#include <memory>

namespace lockstep::sim::explore {

inline constexpr std::size_t huge_page_bytes = std::size_t{2} << 20;

struct UnmapPages {
  std::size_t bytes = 0;
  void operator()(void* pages) const;
};
template <class T>
using Pages = std::unique_ptr<T[], UnmapPages>;

// Throws std::bad_alloc. REQUIRES: with `huge`, `bytes` is a multiple of huge_page_bytes.
[[nodiscard]] void* map_pages(std::size_t bytes, bool huge);

template <class T>
[[nodiscard]] Pages<T> make_pages(std::size_t count, bool huge) {
  const std::size_t bytes = count * sizeof(T);
  return {static_cast<T*>(map_pages(bytes, huge && bytes % huge_page_bytes == 0)), {bytes}};
}

}  // namespace lockstep::sim::explore
