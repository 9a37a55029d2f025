#include "sim/scenario/claims/limit.hpp"

#include <doctest/doctest.h>

#include <cmath>

#include "sim/scenario/figures.hpp"
#include "sim/scenario/reader.hpp"

namespace lockstep::sim {
namespace {

Limit limit_of(const char* text, FigureKind kind = FigureKind::duration) {
  const Document place = Document::from_text("t", "{}");
  return limit_in(text, Value(place), kind);
}

TEST_CASE("which of 1, 2, 3 and no number a limit admits") {
  for (const auto& [text, wanted] : {std::pair{"2", "-x--"},
                                     {"!= 2", "x-x-"},
                                     {"< 2", "x---"},
                                     {"<= 2 ms", "xx--"},
                                     {"> 0.002 s", "--x-"},
                                     {">=2", "-xx-"},
                                     {"2000..3000 us", "-xx-"},
                                     {"none", "---x"},
                                     {"!= none", "xxx-"}}) {
    std::string admitted;
    for (const double number : {1.0, 2.0, 3.0, std::nan("")})
      admitted += limit_of(text).admits(number) ? 'x' : '-';
    CHECK(admitted == wanted);
  }
  CHECK(limit_of("7 %", FigureKind::share).admits(7.0 / 100));
  CHECK(limit_of("1 KiB", FigureKind::bytes).admits(1024));
}

TEST_CASE("what is no limit is refused") {
  for (const char* text :
       {"", "<", "=> 2", "< none", "< 1..2", "3..1", "nan", "1e999", "5 %", "1.."})
    CHECK_THROWS_AS((void)limit_of(text), ScenarioError);
  CHECK_THROWS_AS((void)limit_of("> 95", FigureKind::share), ScenarioError);
  CHECK_THROWS_AS((void)limit_of("3 ms", FigureKind::count), ScenarioError);
}

}  // namespace
}  // namespace lockstep::sim
