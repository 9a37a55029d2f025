#include "sim/check/nearly_sorted.hpp"

#include <doctest/doctest.h>

#include <vector>

#include "core/base/random.hpp"

namespace lockstep::sim {

TEST_CASE("sorting is correct and never quadratic, however far the items are from their places") {
  Random random(1);
  for (const std::uint64_t disorder : {1u, 5u, 30u, 1'000'000u}) {
    std::vector<std::uint64_t> items(2000);
    for (std::size_t i = 0; i < items.size(); ++i) items[i] = i + random.below(disorder);
    auto expected = items;
    std::sort(expected.begin(), expected.end());
    std::size_t comparisons = 0;
    sort_nearly_sorted(items, [&](std::uint64_t a, std::uint64_t b) {
      ++comparisons;
      return a < b;
    });
    CHECK(items == expected);
    CHECK(comparisons < (disorder <= 5 ? 3 : 40) * items.size());
  }
}

}  // namespace lockstep::sim
