#include "sim/search/twins/natural.hpp"

#include <doctest/doctest.h>

#include "core/base/random.hpp"

namespace lockstep::sim {
namespace {

TEST_CASE("a natural number passes 64 bits exactly") {
  CHECK(Natural(2).power(128).text() == "340282366920938463463374607431768211456");
  CHECK(Natural(UINT64_MAX - 1).saturated() == UINT64_MAX - 1);
  CHECK(Natural(2).power(64).saturated() == UINT64_MAX);
  CHECK(Natural::parse("0000000000000").text() == "0");
}

TEST_CASE("division undoes multiplication and addition") {
  Random random(1);
  const auto number = [&] {
    std::string digits;
    for (auto parts = random.below(6); parts > 0; --parts)
      digits.append(1 + random.below(12), "001599"[random.below(6)]);  // long carries
    return Natural::parse(digits);
  };
  for (int i = 0; i < 2000; ++i) {
    const Natural quotient = number(), remainder = number(), divisor = remainder + number() + 1;
    Natural whole = quotient * divisor + remainder;
    REQUIRE(whole.divide(divisor).text() == remainder.text());
    REQUIRE(whole.text() == quotient.text());
  }
}

}  // namespace
}  // namespace lockstep::sim
