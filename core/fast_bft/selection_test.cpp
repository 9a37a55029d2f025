#include "core/fast_bft/selection.hpp"

#include <doctest/doctest.h>

namespace lockstep::fast_bft {
inline namespace built_in {
namespace {

constexpr Value a = 1, b = 2, own = 3, none = 0;

// One replica has voted for the certified ballot, and two others for the remaining ballots.
Value selected(Selection rule, Ballot certified, Ballot second, Ballot third) {
  return select_value(rule, {{9, certified, {certified, {}}}, {9, second, {}}, {9, third, {}}}, 1,
                      own)
      .value_or(none);
}

TEST_CASE("all rules agree unless the evidence conflicts") {
  for (const Selection rule : {Selection::repaired, Selection::zyzzyva, Selection::fab}) {
    CHECK(selected(rule, {}, {1, a}, {1, b}) == own);
    CHECK(selected(rule, {}, {1, b}, {2, b}) == b);
    CHECK(selected(rule, {1, a}, {2, b}, {}) == a);
  }
}

TEST_CASE("Zyzzyva prefers an old certificate to later votes") {
  CHECK(selected(Selection::zyzzyva, {1, a}, {2, b}, {2, b}) == a);
  CHECK(selected(Selection::repaired, {1, a}, {2, b}, {2, b}) == b);
}

TEST_CASE("FaB allows no value if a certificate conflicts with f + 1 votes") {
  CHECK(selected(Selection::fab, {1, a}, {1, b}, {1, b}) == none);
  CHECK(selected(Selection::repaired, {1, a}, {1, b}, {1, b}) == a);
}

TEST_CASE("one replica cannot outrank a certificate by reporting a late view") {
  CHECK(selected(Selection::repaired, {2, a}, {1, b}, {8, b}) == a);
}

}  // namespace
}  // namespace built_in
}  // namespace lockstep::fast_bft
