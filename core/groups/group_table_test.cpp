#include "core/groups/group_table.hpp"

#include <doctest/doctest.h>

#include <algorithm>
#include <array>

#include "core/base/random.hpp"

namespace lockstep::groups {
namespace {

TEST_CASE("a table of groups has what a map has, whatever their numbers") {
  const std::array ids{GroupId(0), GroupId(7), GroupId(4096), GroupId(4097), GroupId(~0U)};
  Random random(1);
  GroupTable<int> table;
  std::map<GroupId, int> twin;
  for (int turn = 0; turn < 500; ++turn) {
    const GroupId group = ids.at(random.below(ids.size()));
    if (random.below(2) == 0) {
      table.erase(group);
      twin.erase(group);
    } else {
      CHECK(table.insert(group, turn) == twin.emplace(group, turn).first->second);
      CHECK(++table[group] == ++twin[group]);
    }
    CHECK(std::equal(table.begin(), table.end(), twin.begin(), twin.end()));
    for (const GroupId id : ids) CHECK(table.contains(id) == twin.contains(id));
  }
}

TEST_CASE("a copy of a table of groups shares nothing with it") {
  GroupTable<int> table, assigned;
  table[GroupId(3)] = 1;
  assigned[GroupId(2)] = 9;
  GroupTable<int> copy = table;
  assigned = table;
  table.at(GroupId(3)) = 2;
  CHECK(copy.at(GroupId(3)) == 1);
  CHECK(assigned.at(GroupId(3)) == 1);
  CHECK(copy == assigned);
  CHECK(copy != table);
  CHECK_THROWS_AS((void)assigned.at(GroupId(2)), CheckFailed);
}

}  // namespace
}  // namespace lockstep::groups
