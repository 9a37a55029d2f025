#include "sim/base/stats/quantity.hpp"

#include <doctest/doctest.h>

namespace lockstep::sim {

// tests/plots/twins.py reads these lines, and wants the same of Python.
TEST_CASE("what a cell says, where a number is wanted") {
  using Kind = Quantity::Kind;
  struct Cell {
    const char* text;
    Kind kind;
    double value;
  };
  const Cell cells[] = {
      // clang-format off
      {"7", Kind::number, 7},
      {" +1.5e3 ", Kind::number, 1500},
      {"-.5", Kind::number, -0.5},
      {"10 ms", Kind::number, 10},
      {"2s", Kind::number, 2000},
      {"1.5 min", Kind::number, 90000},
      {"20 µs", Kind::number, 0.02},
      {"constant 3 ms", Kind::number, 3},
      {"1/4", Kind::number, 0.25},
      {"5 %", Kind::number, 0.05},
      {"50 /s", Kind::number, 50},
      {"", Kind::blank, 0},
      {" ", Kind::blank, 0},
      {"NaN", Kind::blank, 0},
      {"n/a", Kind::blank, 0},
      {"#N/A", Kind::blank, 0},
      {"inf", Kind::text, 0},
      {"1/0", Kind::text, 0},
      {"1_000", Kind::text, 0},
      {"0x10", Kind::text, 0},
      {"1,5", Kind::text, 0},
      {"1.2.3", Kind::text, 0},
      {"--1", Kind::text, 0},
      {"+-1", Kind::text, 0},
      {"uniform 1..5 ms", Kind::text, 0},
      {"3 apples", Kind::text, 0},
      {"about 3", Kind::text, 0},
      {"ms", Kind::text, 0},
      {"true", Kind::text, 0},
      {"#DIV/0!", Kind::text, 0},
      // clang-format on
  };
  for (const Cell& cell : cells) {
    CAPTURE(cell.text);
    const Quantity found = quantity_of(cell.text);
    CHECK(found.kind == cell.kind);
    CHECK(found.value == doctest::Approx(cell.value));
  }
}

TEST_CASE("a comma is a decimal mark where the table says so, and never one of several") {
  CHECK(quantity_of("10,5", true).value == 10.5);
  CHECK(quantity_of("1,234", true).value == 1.234);
  CHECK(quantity_of("10,5 ms", true).value == 10.5);
  CHECK(quantity_of("1.5", true).value == 1.5);
  for (const char* const unsure : {"1,234,567", "1.234,5", "1 234,5"}) {
    CHECK(quantity_of(unsure, true).kind == Quantity::Kind::text);
    CHECK(has_odd_marks(unsure));
  }
  for (const char* const other : {"n1", "-", "2026-01-05", "10.0.0.1", "1,2,3", ",5", ""})
    CHECK_FALSE(has_odd_marks(other));
}

}  // namespace lockstep::sim
