#include "sim/base/stats/table.hpp"

#include <doctest/doctest.h>

namespace lockstep::sim {
namespace {

using Texts = Table::Texts;

std::vector<Texts> rows(std::string_view bytes) {
  const Table table(bytes);
  std::vector<Texts> all{table.header()};
  for (std::size_t row = 0; row < table.size(); ++row) all.push_back(table.fields(row));
  return all;
}
std::string table_refusal(std::string_view bytes) {
  try {
    (void)rows(bytes);
  } catch (const TableRefused& refused) {
    return refused.what();
  }
  return "accepted";
}

}  // namespace

TEST_CASE("one table, however it was saved") {
  const std::vector<Texts> expected{{"ms", "name"}, {"10.5", "a, b"}, {"", "say \"hi\""}};
  const std::string plain = "ms,name\n10.5,\"a, b\"\n,\"say \"\"hi\"\"\"\n";
  CHECK(rows(plain) == expected);
  CHECK(rows("\xEF\xBB\xBF" + plain) == expected);
  CHECK(rows("ms;name\r\n10.5;a, b\r\n;\"say \"\"hi\"\"\"\r\n") == expected);
  CHECK(rows("ms\tname\r10.5\ta, b\r\t\"say \"\"hi\"\"\"") == expected);
  CHECK(rows("\n  \nms , name\n,\n10.5, \"a, b\"\n\n\"\",\"say \"\"hi\"\"\",,\n,,\n") == expected);
  CHECK(rows("# made by somebody\nsep=;\nms;name\n10.5;\"a, b\"\n;\"say \"\"hi\"\"\"") == expected);
  std::string wide = "\xFF\xFE";
  for (const char c : plain) wide += {c, '\0'};
  CHECK(rows(wide) == expected);
}

TEST_CASE("line ends in quotes belong to their field, and lines are counted all the same") {
  const Table table("a,b\n\"1\n2\",x\n\n3,5\" disk\n");
  REQUIRE(table.size() == 2);
  CHECK(table.fields(0) == Texts{"1\n2", "x"});
  CHECK(table.line(0) == 2);
  CHECK(table.fields(1) == Texts{"3", "5\" disk"});
  CHECK(table.line(1) == 5);
}

TEST_CASE("a column may be called #, and a table may be empty") {
  CHECK(rows("#,a\n1,2\n") == std::vector<Texts>{{"#", "a"}, {"1", "2"}});
  CHECK(Table("").header().empty());
  CHECK(Table("\n \n").header().empty());
  CHECK(Table("a\n").size() == 0);
}

TEST_CASE("what is not whole is refused with its line") {
  CHECK(table_refusal("a,b\n1,2\n\n1\n") ==
        "line 4: 1 fields, expected 2; fix the line, or run it again");
  CHECK(table_refusal("a,b\n1,2,3\n").starts_with("line 2: 3 fields, expected 2"));
  CHECK(table_refusal("a,b\n1,\"2\n3\n").starts_with("line 2: a quote is opened"));
  CHECK(table_refusal("a,b\n1,\xB5\n").starts_with("line 2: is not UTF-8"));
}

}  // namespace lockstep::sim
