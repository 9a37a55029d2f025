#include "core/text/csv_cell.hpp"

#include <doctest/doctest.h>

namespace lockstep::text {
namespace {

TEST_CASE("a text that a spreadsheet would evaluate is escaped, and is read back") {
  for (const std::string text : {"=1+1", "+A1", "-2+3", "@a", "-", "-1e", "-5 ms", "\t=a", "'=a"}) {
    CHECK(csv_cell(text) == '\'' + text);
    CHECK(csv_cell_text(csv_cell(text)) == text);
  }
  CHECK(csv_cell("=F(\"a\",1)") == "\"'=F(\"\"a\"\",1)\"");
  CHECK(csv_cell("a\r=1") == "\"a\r=1\"");
}

TEST_CASE("numbers and other texts are CSV cells as they are") {
  for (const std::string text : {"", "-5", "+.5", "-1.5e-07", "-inf", "a=b", "'tis", "'"}) {
    CHECK(csv_cell(text) == text);
    CHECK(csv_cell_text(text) == text);
  }
}

}  // namespace
}  // namespace lockstep::text
