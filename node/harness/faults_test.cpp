#include "node/harness/faults.hpp"

#include <doctest/doctest.h>

#include <fstream>
#include <set>
#include <sstream>

namespace lockstep::processes {
namespace {

// The names in backticks in the first column of the table that maps scenario keys to real nodes.
std::set<std::string> keys_on_the_page() {
  std::ifstream page("docs/reference/scenarios.md");
  std::set<std::string> keys;
  std::string line;
  while (std::getline(page, line) && line != "| In the scenario | With processes |") {
  }
  while (std::getline(page, line) && line.starts_with('|')) {
    std::istringstream cell(line.substr(1, line.find(" | ")));
    for (std::string word; std::getline(cell, word, '`') && std::getline(cell, word, '`');)
      keys.insert(word);
  }
  return keys;
}

// One of each kind.
template <std::size_t... Is>
std::vector<sim::FaultAction> every_kind(std::index_sequence<Is...>) {
  return {sim::FaultAction(std::in_place_index<Is>)...};
}

TEST_CASE("the page of scenarios lists the faults that real nodes suffer, and no other") {
  const auto listed = keys_on_the_page();
  const auto kinds = every_kind(std::make_index_sequence<std::variant_size_v<sim::FaultAction>>());
  std::size_t suffered = 0;
  for (const sim::FaultAction& kind : kinds) {
    if (std::holds_alternative<sim::Tell>(kind)) continue;  // a protocol's verbs
    CAPTURE(sim::key_of(kind));
    const bool real = real_fault(kind).why_not.empty();
    CHECK(listed.contains(sim::key_of(kind)) == real);
    suffered += real;
  }
  CHECK(suffered > 5);
  CHECK(suffered < kinds.size());
}

}  // namespace
}  // namespace lockstep::processes
