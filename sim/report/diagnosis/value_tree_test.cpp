#include "sim/report/diagnosis/value_tree.hpp"

#include <doctest/doctest.h>

#include <cstddef>
#include <string>
#include <string_view>

#include "sim/report/diagnosis/state_changes.hpp"
#include "sim/report/diagnosis/trace_text.hpp"

namespace lockstep::sim::diagnosis {
namespace {

std::string change_between(std::string_view before, std::string_view after) {
  return changes_text(state_changes(before, after), 100);
}

TEST_CASE("values come before signatures") {
  const std::string vote = R"(vote{signer=3 signature="vote:0f1b" round=5 value=7})";
  CHECK(read_value(vote).text() == "vote{round=5 value=7 signer=3}");
  CHECK(read_value(vote).text(26) == "vote{round=5 value=7 …}");
  CHECK(with_signatures_last(vote) == R"(vote{round=5 value=7 signer=3 signature="vote:0f1b"})");
}

TEST_CASE("a certificate names each signer as often as it has signed") {
  CHECK(read_value(R"([{signer=4 signature="a" v=1} {signer=4 signature="a" v=1} {signer=2 v=2}])")
            .text() == "[{v=1 signers=4,4} {v=2 signer=2}]");
}

TEST_CASE("a short field survives after a long one") {
  CHECK(read_value("append{entries=[10 11 12 13 14 15 16 17 18 19 20 21] commit=9}").text(40) ==
        "append{entries=[… 19 20 21] commit=9}");
}

TEST_CASE("a change names the part of the state that differs") {
  CHECK(change_between("cell=Cell(promised=[1 3], value=None) n=1",
                       "cell=Cell(promised=[0 0], value=None) n=1") == "cell.promised=[1 3]→[0 0]");
  CHECK(change_between("follower term=1", "leader term=2") == "follower→leader term=1→2");
  CHECK(change_between("s=<Status.ALIVE: 0>", "s=<Status.DEAD: 2>") == "s=ALIVE→DEAD");
  CHECK(change_between("log=['first' 'second' 'third']", "log=['first' 'second' 'third' 'x']") ==
        "log+=['x']");
  CHECK(state_changes("ballot=[2 1]", "ballot=[1 3]").at(0).falls);
  CHECK_FALSE(state_changes("ballot=[1 3]", "ballot=[2 1]").at(0).falls);
}

TEST_CASE("items that leave the traced end of a long list are not called removed") {
  CHECK(change_between("log=[... 9 items 7:'seven' 8:'eight']",
                       "log=[... 10 items 8:'eight' 9:'nine']") == "log+=[9:'nine']");
}

TEST_CASE("any part of a text can be read, shortened and compared") {
  const std::string text = R"(a=T(b={'k':[[1 1] {signer=1}]}, c="x\" ü]", d=<E.X: 1>) ... 3 items)";
  for (std::size_t start = 0; start < text.size(); ++start) {
    const std::string head = text.substr(0, start), tail = text.substr(start);
    for (const std::size_t width : {0U, 1U, 9U, 30U}) {
      CHECK(columns_of(read_value(tail).text(width)) <= width + 4);
      CHECK(columns_of(read_state(head).text(width)) <= width + 4);
    }
    CHECK(change_between(head, tail).find('\n') == std::string::npos);
  }
  const std::string deep = std::string(5000, '[') + std::string(5000, ']');
  CHECK(read_value(deep).text() == deep);
}

}  // namespace
}  // namespace lockstep::sim::diagnosis
