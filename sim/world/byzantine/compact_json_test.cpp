#include "sim/world/byzantine/compact_json.hpp"

#include <doctest/doctest.h>

#include <string>

#include "sim/base/json_tree.hpp"

namespace lockstep::byzantine {
namespace {

void dump_members(const hosted::JsonTree& tree, std::string_view key,
                  std::vector<std::string>& found) {
  if (tree.key == key) found.push_back(tree.dump());
  for (const hosted::JsonTree& item : tree.items) dump_members(item, key, found);
}

TEST_CASE("the members of compact JSON are those of its tree") {
  const std::string json =
      R"({"v":{"v":[1,{"v":"}],"}],"w":"v"},"xv":2,"list":[{"v":null},{"w":-3,"v":[]}],"w":{}})";
  REQUIRE(is_compact_json(json));
  for (const char* key : {"v", "w", "list", "absent"}) {
    std::vector<std::string> expected;
    dump_members(hosted::JsonTree::parse(json).value(), key, expected);
    const auto found = members_named(json, key);
    CHECK(std::vector<std::string>(found.begin(), found.end()) == expected);
  }
}

TEST_CASE("a space, an escape or a byte beyond ASCII is not compact, wherever it stands") {
  for (std::size_t place = 0; place < 40; ++place) {
    for (const char other : {' ', '\n', '\\', '\x7f', '\xc3'})
      CHECK_FALSE(is_compact_json(std::string(40, '1').replace(place, 1, 1, other)));
  }
  CHECK(is_plain_key("last_vote2"));
  CHECK_FALSE(is_plain_key(","));
  CHECK_FALSE(is_plain_key(""));
}

}  // namespace
}  // namespace lockstep::byzantine
