#include "core/text/parse_number.hpp"

#include <doctest/doctest.h>

#include <cstdint>

namespace lockstep::text {
namespace {

TEST_CASE("a number must fill the text and fit its type") {
  CHECK(parse_number<std::uint32_t>("4294967295") == UINT32_MAX);
  CHECK(parse_number<int>("-7") == -7);
  for (const char* bad : {"", "4294967296", "-1", "+1", " 1", "1 ", "1x", "0x1"})
    CHECK_FALSE(parse_number<std::uint32_t>(bad));
}

}  // namespace
}  // namespace lockstep::text
