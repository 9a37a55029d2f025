#include "sim/base/stats/decomposed.hpp"

#include <doctest/doctest.h>

namespace lockstep::sim {
namespace {

TEST_CASE("canonically equivalent texts decompose to the same text") {
  CHECK(decomposed("Z\u00fcrich") == "Zu\u0308rich");
  CHECK(decomposed("Zu\u0308rich") == "Zu\u0308rich");
  CHECK(decomposed("\u212b") == "A\u030a");  // the angstrom sign
  CHECK(decomposed("\u1ec7") == "e\u0323\u0302");
  CHECK(decomposed("\u00ea\u0323") == "e\u0323\u0302");  // marks are sorted by their class
  CHECK(decomposed("\uc11c\uc6b8") == "\u1109\u1165\u110b\u116e\u11af");
  CHECK(decomposed("\U0002f800") == "\u4e3d");
}

TEST_CASE("other texts stay as they are") {
  for (const char* text : {"", "plain", "e\u0301\u0300", "e\u0300\u0301", "\ufb01\u00b5", "\xfc"})
    CHECK(decomposed(text) == text);
}

}  // namespace
}  // namespace lockstep::sim
