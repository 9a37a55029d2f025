#include "core/text/one_line.hpp"

#include <doctest/doctest.h>

using namespace lockstep::text;

TEST_CASE("a text stays on its line, whatever it holds") {
  CHECK(one_line("a\nb\t\x1B[31m\x7F µ") == "a\\x0ab\\x09\\x1b[31m\\x7f µ");
  CHECK(one_line("a\xC2\x9Bz \xC2\x80 ě \xC2") == "a\\xc2\\x9bz \\xc2\\x80 ě \xC2");
}

TEST_CASE("a beginning ends where a character does") {
  CHECK(beginning_of("abc", 3) == "abc");
  CHECK(beginning_of("abc", 2) == "ab");
  CHECK(beginning_of("a€", 3) == "a");
  CHECK(beginning_of("a€", 4) == "a€");
  CHECK(beginning_of("€", 2).empty());
}
