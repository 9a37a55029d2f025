// Sorting for histories, in which operations end almost in the order in which they began.
#pragma once

#include <algorithm>
#include <cstddef>

namespace lockstep::sim {

// An insertion sort, which switches to std::sort once it has moved too many items. Not stable.
void sort_nearly_sorted(auto&& items, const auto& less) {
  std::size_t moves = 0;
  for (std::size_t i = 1; i < items.size(); ++i) {
    if (moves > 4 * items.size()) return std::sort(items.begin(), items.end(), less);
    const auto item = items[i];
    std::size_t hole = i;
    for (; hole > 0 && less(item, items[hole - 1]); --hole) items[hole] = items[hole - 1];
    items[hole] = item;
    moves += i - hole;
  }
}

}  // namespace lockstep::sim
