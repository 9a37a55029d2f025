#include "node/config/keys.hpp"

#include <doctest/doctest.h>
#include <fmt/format.h>

#include <cstdlib>
#include <fstream>
#include <iterator>
#include <set>

namespace lockstep::node {
namespace {

TEST_CASE("every key has a variable of its own") {
  std::set<std::string> names;
  for (const Key& key : keys()) names.insert(variable_of(key.name));
  CHECK(names.size() == keys().size());
}

// A default as it stands in a file: quoted unless it is a number or a switch.
std::string in_page(const std::string& usual) {
  const bool bare = usual == "true" || usual == "false" ||
                    usual.find_first_not_of("0123456789") == std::string::npos;
  if (usual == "none" || usual == "the member's own") return usual;
  return fmt::format(fmt::runtime(bare ? "`{}`" : "`\"{}\"`"), usual);
}

std::string row_of(const Key& key) {
  return fmt::format("\n| `{}` | {} | {} | {} |", key.name, key.takes, in_page(key.show(Config{})),
                     key.help);
}

// Each key's row in its place: where it is, or else behind that of the key before.
std::string with_all_rows(std::string page) {
  std::size_t behind = 0;
  for (const Key& key : keys()) {
    const std::string row = row_of(key);
    const std::size_t at = page.find(fmt::format("\n| `{}` |", key.name));
    const std::size_t place = at == std::string::npos ? behind : at;
    const std::size_t old = at == std::string::npos ? 0 : page.find('\n', at + 1) - at;
    page.replace(place, old, row);
    behind = place + row.size();
  }
  return page;
}

TEST_CASE("the documentation has a row for each key, as its record says, and no other one") {
  std::ifstream in("docs/reference/configuration.md");
  std::string page{std::istreambuf_iterator<char>(in), {}};
  REQUIRE_FALSE(page.empty());
  if (std::getenv("LOCKSTEP_REWRITE") != nullptr) {
    page = with_all_rows(page);
    std::ofstream("docs/reference/configuration.md") << page;
  }
  for (const Key& key : keys())
    CHECK_MESSAGE(page.find(row_of(key) + "\n") != std::string::npos,
                  "LOCKSTEP_REWRITE=1 writes it: ", row_of(key));
  page = page.substr(0, page.find("### Signals"));
  for (std::size_t at = page.find("\n| `"); at != std::string::npos; at = page.find("\n| `", at)) {
    at += 4;
    const std::string name = page.substr(at, page.find('`', at) - at);
    CHECK_MESSAGE(find_key(name) != nullptr,
                  "docs/reference/configuration.md has a key that is none: ", name);
  }
}

}  // namespace
}  // namespace lockstep::node
