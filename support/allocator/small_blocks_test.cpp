#include "support/allocator/small_blocks.hpp"

#include <doctest/doctest.h>
#include <malloc.h>

#include <algorithm>
#include <array>
#include <cstddef>
#include <random>
#include <vector>

namespace lockstep::allocator {
namespace {

TEST_CASE("a block that was kept is large enough, and has one owner") {
  keep_small_blocks();
  std::minstd_rand random(1);
  std::array<std::vector<char>, 100> blocks;
  // Around both limits, and sizes that share a place.
  constexpr std::array<std::size_t, 5> sizes{1, 1010, 1986, 2962, 32750};
  for (int turn = 0; turn < 5000; ++turn) {
    const std::size_t place = random() % blocks.size();
    const auto mark = static_cast<char>(place);
    std::vector<char>& block = blocks.at(place);
    REQUIRE(std::count(block.begin(), block.end(), mark) == std::ssize(block));
    block = std::vector<char>(sizes.at(random() % sizes.size()) + random() % 50, mark);
    REQUIRE(malloc_usable_size(block.data()) >= block.size());
  }
}

}  // namespace
}  // namespace lockstep::allocator
