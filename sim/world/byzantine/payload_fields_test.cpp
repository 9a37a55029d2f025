#include "sim/world/byzantine/payload_fields.hpp"

#include <doctest/doctest.h>

#include "core/text/to_text.hpp"
#include "sim/base/json_tree.hpp"

namespace lockstep::hosted {
namespace {

const PayloadType vote_type{"vote",
                            {{"term", Field::Kind::integer}, {"yes", Field::Kind::boolean}}};

TEST_CASE("JSON loses its spaces and keeps its digits, its order and its text") {
  const auto tree =
      JsonTree::parse(R"({"b": [123456789012345678901234567890, 0.10], "a": "\u00e9\n\""})");
  CHECK(tree->dump() == R"({"b":[123456789012345678901234567890,0.10],"a":"é\u000a\""})");
  CHECK_FALSE(tree->find("b")->items[0].integer());
  for (const char* bad : {"", "{", "{} {}", "[1,]", "{\"a\"}", "NaN"})
    CHECK_FALSE(JsonTree::parse(bad));
  CHECK_FALSE(JsonTree::parse(std::string(5000, '[') + std::string(5000, ']')));
}

TEST_CASE("a payload is shown like a described struct") {
  CHECK(to_text(Payload{"ping"}) == "ping");
  CHECK(to_text(Payload{"put", R"({"key":"a\n","old":null,"log":[{"term":1},2]})"}) ==
        R"(put{key=)" + to_text(std::string("a\n")) + " old=none log=[{term=1} 2]}");
}

TEST_CASE("a traitor changes a field by its path, in every element of a list") {
  Payload payload{"append", R"({"term":1,"log":[{"term":1},{"term":2}],"ok":true,"by":"a"})"};
  CHECK(rewrite(payload, "log.term", {.amount = 5}));
  CHECK(rewrite(payload, "ok", {.set = true, .amount = 0}));
  CHECK(rewrite(payload, "by", {.amount = 3}));
  CHECK_FALSE(rewrite(payload, "term", {.set = true, .amount = 1}));
  CHECK_FALSE(rewrite(payload, "missing", {.amount = 1}));
  CHECK(payload.body == R"({"term":1,"log":[{"term":6},{"term":7}],"ok":false,"by":"a3"})");
  convert(payload, vote_type);
  CHECK(to_text(payload) == "vote{term=1 yes=false}");
}

TEST_CASE("a damaged message must still have the fields of its type") {
  CHECK(conforms({"vote", R"({"term":7,"yes":true})"}, vote_type));
  for (const char* body : {R"({"tern":7,"yes":true})", R"({"term":1.5,"yes":true})",
                           R"({"term":7,"yes":true)", "{\"term\":\n7,\"yes\":true}"})
    CHECK_FALSE(conforms({"vote", body}, vote_type));
}

}  // namespace
}  // namespace lockstep::hosted
