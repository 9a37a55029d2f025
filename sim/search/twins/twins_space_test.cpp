#include "sim/search/twins/twins_space.hpp"

#include <doctest/doctest.h>

#include <map>
#include <set>

namespace lockstep::sim {
namespace {

TEST_CASE("Twins: the counts are those of the paper") {
  const auto counts = [](std::uint32_t nodes, std::uint32_t twins, std::uint32_t partitions) {
    const TwinsSpace four({nodes, twins, partitions, 4}), seven({nodes, twins, partitions, 7});
    return four.partitions() + " " + four.per_round() + " " + four.scenarios() + " " +
           seven.scenarios();
  };
  CHECK(counts(4, 1, 2) == "15 15 50625 170859375");
  CHECK(counts(4, 1, 3) == "25 25 390625 6103515625");
  CHECK(counts(7, 2, 2) == "255 510 67652010000 8974106778510000000");
  CHECK(counts(7, 2, 3) == "3025 6050 1339743006250000 296679557486907031250000000");
  CHECK(TwinsSpace({.twins = 2, .rounds = 7, .is_static = true}).scenarios() == "62");
  CHECK(TwinsSpace({100, 33, 2, 1}).partitions() ==
        "5444517870735015415413993718908291383295");  // 2^132 - 1
}

TEST_CASE("Twins: the indices give every partition once, as trying all assignments does") {
  using Partition = std::set<std::set<std::string>>;
  const std::vector<std::string> copies{"n1", "n1'", "n2", "n2'", "n3", "n4"};
  std::set<Partition> expected, found;
  for (int assignment = 0; assignment < 729; ++assignment) {
    std::map<int, std::set<std::string>> groups;
    int rest = assignment;
    for (const std::string& copy : copies) groups[std::exchange(rest, rest / 3) % 3].insert(copy);
    if (groups.size() == 3) expected.insert({groups[0], groups[1], groups[2]});
  }
  const TwinsSpace space({4, 2, 3, 1, false, TwinsSweep::Leaders::unchanged});
  REQUIRE(space.selected() == expected.size());
  for (std::uint64_t i = 0; i < space.selected(); ++i)
    found.insert(space.scenario(Json::object(), space.index_of(i, 1))["rounds"][0]["partition"]
                     .get<Partition>());
  CHECK(found == expected);
}

TEST_CASE("Twins: leaders, phases and restarts multiply the distinct scenarios") {
  const TwinsSpace space({2, 1, 2, 2, false, TwinsSweep::Leaders::all, {"vote"}, true});
  std::set<std::string> found;
  for (std::uint64_t i = 0; i < space.selected(); ++i)
    found.insert(space.scenario(Json::object(), std::to_string(i)).dump());
  CHECK(space.selected() == (3 * 3 * 2) * (3 * 3 * 2) * 2);
  CHECK(found.size() == space.selected());
}

TEST_CASE("Twins: a sample has no duplicates, depends on the seed and reaches large indices") {
  const TwinsSpace small({.rounds = 2, .sample = 224}), large({.rounds = 40, .sample = 224});
  std::set<std::string> indices, last_partitions;
  for (std::uint64_t i = 0; i < 224; ++i) {
    CHECK(small.contains(*indices.insert(small.index_of(i, 1)).first));
    last_partitions.insert(
        large.scenario(Json::object(), large.index_of(i, 1))["rounds"].back()["partition"].dump());
  }
  CHECK(indices.size() == 224);
  CHECK(last_partitions.size() == 15);
  CHECK(large.index_of(0, 1) != large.index_of(0, 2));
  CHECK(TwinsSpace({.rounds = 1, .sample = 224}).selected() == 15);
}

TEST_CASE("Twins: an index is a decimal number below the count") {
  const TwinsSpace space({.rounds = 1});
  for (const char* index : {"0", "09", "14"}) CHECK(space.contains(index));
  for (const char* index : {"", "15", "015", "-1", "0x1", "1 "}) CHECK_FALSE(space.contains(index));
}

}  // namespace
}  // namespace lockstep::sim
