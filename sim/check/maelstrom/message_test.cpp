#include "sim/check/maelstrom/message.hpp"

#include <doctest/doctest.h>

namespace lockstep::sim::maelstrom {

namespace {

TEST_CASE("maelstrom: a body keeps its strings and numbers, and loses its spaces") {
  const Message message =
      parse_message(R"( {"body": {"a": [{"n": "\" ,}\\"}], "n": 100000000000000000001},)"
                    R"( "src":"n0", "dest":"c1"})");
  CHECK(message.body == R"({"a":[{"n":"\" ,}\\"}],"n":100000000000000000001})");
  CHECK(member_text(message.body, "n") == "100000000000000000001");
  CHECK(member_text(message.body, "b") == "null");
}

TEST_CASE("maelstrom: a line that is no message is refused") {
  const std::string start = R"({"src":"n0","dest":"n1","body":)";
  const std::string deep = std::string(100'000, '[') + std::string(100'000, ']');
  for (const std::string& line :
       {start, start + "1}", start + "{}}{}", start + "{}}" + '\0' + '"',
        start + R"({"a":)" + deep + "}}", std::string("[]"), std::string(R"({"body":{}})")})
    CHECK_THROWS_AS((void)parse_message(line), MalformedMessage);
}

}  // namespace

}  // namespace lockstep::sim::maelstrom
