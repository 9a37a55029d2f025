#include "sim/hosted/programs/clients/success_count.hpp"

#include <doctest/doctest.h>

namespace lockstep::sim::programs {
namespace {

TEST_CASE("too few successes are no evidence, and the remedy fits the cause") {
  const auto shortfall = [](std::uint64_t ok, std::uint64_t all, Ratio least) {
    SuccessCount count;
    count.ok = ok;
    count.all = all;
    return count.shortfall(least).value_or("enough");
  };
  CHECK(shortfall(0, 0, {0, 1}).starts_with("no operation was made"));
  CHECK(shortfall(0, 10, {0, 1}).starts_with("only 0 of 10 operations"));
  CHECK(shortfall(4, 10, {1, 2}).starts_with("only 4 of 10 operations"));
  CHECK(shortfall(5, 10, {1, 2}) == "enough");
}

}  // namespace
}  // namespace lockstep::sim::programs
