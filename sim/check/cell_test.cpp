#include "sim/check/cell.hpp"

#include <doctest/doctest.h>

namespace lockstep::sim {

TEST_CASE("a text has the same number whether it is hashed whole or joined from two parts") {
  const std::string text = std::string(70, '\xFF') + "the quick brown fox jumps over the lazy dog";
  const std::string_view view = text;
  Cell cell;
  const std::uint32_t whole = cell.number(view);
  for (std::size_t cut = 1; cut < view.size(); ++cut) {
    const std::uint32_t front = cell.number(view.substr(0, cut));
    const std::uint32_t back = cell.number(view.substr(cut));
    CHECK(front != whole);
    CHECK(cell.join(front, back) == whole);
    CHECK(cell.without(whole, back) == front);
  }
}

}  // namespace lockstep::sim
