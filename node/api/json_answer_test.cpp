#include "node/api/json_answer.hpp"

#include <doctest/doctest.h>

#include "node/config/json.hpp"

namespace lockstep::node {
namespace {

TEST_CASE("a field is escaped as the JSON library does it") {
  std::string value = "é", field;
  for (int byte = 0; byte < 128; ++byte) value += static_cast<char>(byte);
  append_field("v", value, field);
  CHECK(field == "\"v\":" + dumped(value));
}

TEST_CASE("an answer in slices has the size and the bytes of one that is encoded at once") {
  std::string wide;
  while (wide.size() < std::size_t{192} * 1024) wide += "\U00010348";
  // Slices end inside characters, and a value turns out to be binary early, late or at its end.
  const std::string values[]{"small",
                             std::string(1'100'000, '\1'),
                             "",
                             wide,
                             "\n" + wide,
                             "é" + wide,
                             "€" + wide,
                             "\xFF" + wide,
                             wide + "\xFF",
                             wide.substr(4) + "abc\xF0",
                             std::string(200'000, 'a')};
  JsonAnswer answer;
  std::string whole, sent;
  for (const std::string& value : values) {
    answer.add_field("v", std::string(value));
    append_field("v", value, whole);
    while (!answer.prepare()) {
    }
    REQUIRE(answer.size() == whole.size());
  }
  const auto body = std::move(answer).finish().rest;
  REQUIRE((body && body->prepare()));
  CHECK(body->size() == whole.size());
  while (!body->done()) {
    std::string piece;
    REQUIRE(body->read(piece));
    CHECK(piece.size() < 700'000);
    sent += piece;
  }
  CHECK((sent == whole));
  CHECK(body->held_bytes() == 0);
}

}  // namespace
}  // namespace lockstep::node
