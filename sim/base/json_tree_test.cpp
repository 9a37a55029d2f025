#include "sim/base/json_tree.hpp"

#include <doctest/doctest.h>

#include <string>

namespace lockstep::hosted {
namespace {

bool have_same_parts(const JsonTree& a, const JsonTree& b) {
  bool same = a.kind == b.kind && a.key == b.key && a.scalar == b.scalar &&
              a.items.size() == b.items.size();
  for (std::size_t i = 0; same && i < a.items.size(); ++i)
    same = have_same_parts(a.items[i], b.items[i]);
  return same;
}

// A leading space leaves the text to the general reader.
void check_readers_agree(const std::string& json) {
  const auto plain = JsonTree::parse(json), general = JsonTree::parse(" " + json);
  INFO(json);
  REQUIRE(plain.has_value() == general.has_value());
  if (plain) CHECK(have_same_parts(*plain, *general));
}

TEST_CASE("plain JSON gives the same tree as any other, also if it is damaged") {
  const std::string json = R"({"a":[0,-10,true,false,null,[],{}],"":"x y","a":{"b":-0}})";
  REQUIRE(JsonTree::parse(json).value().dump() == json);
  for (std::size_t i = 0; i < json.size(); ++i) {
    check_readers_agree(json.substr(0, i));
    check_readers_agree(std::string(json).erase(i, 1));
    for (const char c : std::string("0-.e,:\"\\]}\n\x7f\xff"))
      check_readers_agree(std::string(json).insert(i, 1, c));
  }
  for (const std::size_t depth : {JsonTree::max_depth, JsonTree::max_depth + 1})
    check_readers_agree(std::string(depth, '[') + std::string(depth, ']'));
}

}  // namespace
}  // namespace lockstep::hosted
