#include "sim/report/comparison/figure_table.hpp"

#include <doctest/doctest.h>

namespace lockstep::sim {
namespace {

using TableCells = std::vector<std::vector<std::string>>;

TEST_CASE("a figure's table has rounded fractions, and no column without a value") {
  const auto table = table_of_figure(
      {"",
       {{"series", "x", "y"}, {"", "1.23456 ms", "203.0343"}, {"", "1234567", "98765.43"}},
       ""});
  CHECK(table.rows == TableCells{{"x", "y"}, {"1.23456 ms", "203"}, {"1234567", "98765"}});
  CHECK(table.note.empty());
  CHECK(table_of_figure({"", {{"y"}, {"0.99996"}}, ""}).rows[1][0] == "0.99996");
  CHECK(table_of_figure({"", {{"x"}, {""}}, ""}).rows.empty());
}

TEST_CASE("distribution functions are told by the quantiles that they reach") {
  TableCells steps{{"series", "x", "share", "n"}};
  for (int i = 1; i <= 200; ++i)
    steps.push_back({"a", std::to_string(i), std::to_string(i / 200.0), "200"});
  steps.push_back({"b", "7", "0.9", "10"});
  CHECK(table_of_figure({"", steps, ""}).rows ==
        TableCells{{"series", "n", "min", "p50", "p90", "p99", "max"},
                   {"a", "200", "1", "100.5", "180.1", "198", "200"},
                   {"b", "10", "7", "7", "", "", ""}});
  const TableCells panels{
      {"panel", "series", "x", "share", "n"}, {"p", "a", "1", "1", "1"}, {"q", "a", "2", "1", "1"}};
  CHECK(table_of_figure({"", panels, ""}).rows.back() ==
        std::vector<std::string>{"q", "a", "1", "2", "2", "2", "2", "2"});
}

TEST_CASE("a figure's table that no page holds is thinned, and says so") {
  TableCells rows{{"from_s"}};
  for (int i = 0; i < 100; ++i) rows.push_back({std::to_string(i)});
  const auto table = table_of_figure({"", rows, ""});
  CHECK(table.rows.size() == 35);
  CHECK(table.rows.back()[0] == "99");
  CHECK(table.note == "one in 3 of its 100 rows");
}

}  // namespace
}  // namespace lockstep::sim
