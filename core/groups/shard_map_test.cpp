#include "core/groups/shard_map.hpp"

#include <doctest/doctest.h>

#include <algorithm>

#include "core/base/random.hpp"
#include "core/groups/balance.hpp"

namespace lockstep::groups {
namespace {

// A digit for each shard, its group; they begin at "", "b", "c" and so on.
ShardMap map_of(const std::string& owners, std::uint32_t groups) {
  ShardMap map{MapNumber(1), {}, {}, {}};
  for (std::uint32_t id = 0; id <= groups; ++id)
    map.groups[GroupId(id)] = {"", {NodeId(1)}, id > 0};
  for (std::size_t i = 0; i < owners.size(); ++i) {
    const GroupId group(static_cast<std::uint32_t>(owners[i] - '0'));
    map.shards[std::string(i == 0 ? 0 : 1, static_cast<char>('a' + i))] = {group, map.number};
  }
  return map;
}

std::string owners_of(const ShardMap& map) {
  std::string owners;
  for (const auto& one : map.shards) owners += std::to_string(one.second.group.value());
  return owners;
}

bool is_even(const std::string& owners, const std::string& joined) {
  std::vector<std::ptrdiff_t> shares;
  for (const char group : joined) shares.push_back(std::count(owners.begin(), owners.end(), group));
  const auto [least, most] = std::minmax_element(shares.begin(), shares.end());
  return *most - *least <= 1 && owners.find_first_not_of(joined) == std::string::npos;
}

// Tries every assignment to the groups 1 to 3.
std::size_t fewest_moves(std::string owners, const std::string& joined, std::size_t from = 0) {
  if (from == owners.size()) return is_even(owners, joined) ? 0 : 100;
  const char was = owners[from];
  std::size_t fewest = 100;
  for (const char group : joined) {
    owners[from] = group;
    fewest = std::min(fewest, fewest_moves(owners, joined, from + 1) + (group == was ? 0 : 1));
  }
  return fewest;
}

TEST_CASE("a move is published, then ended, each once and under a number of its own") {
  ShardMap map = map_of("112", 2);
  CHECK_FALSE(change(map, {MoveShard{"bed", GroupId(2)}}));
  const Move move{MapNumber(2), {"b", "c"}, GroupId(1), GroupId(2)};
  CHECK(map.moves == std::vector<PendingMove>{{move}});
  CHECK_FALSE(change(map, {MoveShard{"b", GroupId(2)}}));
  end_move(map, move.number);
  CHECK((map.number == MapNumber(2) && owners_of(map) == "112"));
  for (int twice = 0; twice < 2; ++twice) publish(map, move.number);
  CHECK(*map.shards.find("b") == Owner{GroupId(2), move.number});
  for (int twice = 0; twice < 2; ++twice) end_move(map, move.number);
  CHECK((map.number == MapNumber(4) && map.moves.empty()));
  CHECK_FALSE(change(map, {MergeShards{"c"}, MapNumber(4)}));
  CHECK(map.shard_of("z") == KeyRange{"b", ""});
  CHECK_FALSE(change(map, {SplitShard{"x"}}));
  CHECK(owners_of(map) == "122");
}

TEST_CASE("a change that is refused leaves the map as it is") {
  ShardMap map = map_of("1121", 2);
  map.groups[GroupId(2)].joined = false;
  REQUIRE_FALSE(change(map, {MoveShard{"", GroupId(2)}}));
  const ShardMap before = map;
  CHECK(change(map, {Balance{}, MapNumber(1)}) == NoChange::other_number);
  CHECK(change(map, {MoveShard{"a", GroupId(1)}}) == NoChange::moving);
  CHECK(change(map, {SplitShard{"a"}}) == NoChange::moving);
  CHECK(change(map, {MergeShards{"b"}}) == NoChange::moving);
  CHECK(change(map, {MergeShards{"c"}}) == NoChange::apart);
  CHECK(change(map, {MergeShards{""}}) == NoChange::no_such_key);
  CHECK(change(map, {MoveShard{"c", map_group}}) == NoChange::no_such_group);
  CHECK(change(map, {JoinGroup{GroupId(3)}}) == NoChange::no_such_group);
  CHECK(change(map, {LeaveGroup{GroupId(1)}}) == NoChange::last_group);
  CHECK(map == before);
}

TEST_CASE("no refusal changes the map, whatever came before") {
  Random random(3);
  ShardMap map = map_of("1123", 3);
  std::size_t refusals = 0;
  for (int round = 0; round < 3000; ++round) {
    const auto place = static_cast<std::ptrdiff_t>(random.below(map.groups.size()));
    const GroupId group = (map.groups.begin() + place)->first;
    const NodeId node(static_cast<std::uint32_t>(1 + random.below(3)));
    const std::string key(random.below(3), static_cast<char>('a' + random.below(5)));
    const Wish wish = random.pick(std::vector<Wish>{
        MoveShard{key, group}, SplitShard{key}, MergeShards{key}, JoinGroup{group},
        LeaveGroup{group}, Balance{}, AddReplica{group, node}, RemoveReplica{group, node},
        Vacate{node, {NodeId(1)}}, CancelMove{key}, CreateGroup{key, {node}}, DeleteGroup{group}});
    if (random.below(4) == 0) end_change(map, group, map.groups[group].changed);
    if (!map.moves.empty())
      (random.below(2) == 0 ? publish : end_move)(map, random.pick(map.moves).move.number);
    const ShardMap before = map;
    if (!change(map, {wish})) continue;
    ++refusals;
    REQUIRE(map == before);
  }
  CHECK(refusals > 300);
}

TEST_CASE("balancing makes even shares with the fewest moves that any assignment takes") {
  Random random(1);
  for (int round = 0; round < 300; ++round) {
    std::string owners(1 + random.below(7), '1');
    for (char& group : owners) group = static_cast<char>('1' + random.below(3));
    const std::string joined = random.pick(std::vector<std::string>{"123", "123", "13", "2"});
    CAPTURE(owners);
    ShardMap map = map_of(owners, 3);
    for (auto& one : map.groups)
      one.second.joined = joined.find(std::to_string(one.first.value())) != std::string::npos;
    REQUIRE_FALSE(change(map, {Balance{}}));
    std::size_t moves = 0;
    for (; !map.moves.empty(); ++moves) {
      const MapNumber number = random.pick(map.moves).move.number;
      publish(map, number);
      end_move(map, number);
    }
    CHECK(moves == fewest_moves(owners, joined));
    CHECK((is_even(owners_of(map), joined) && !map.balancing && moves_to_balance(map).empty()));
  }
}

TEST_CASE("intervals are a value for each key, with no boundary between equal ones") {
  const std::vector<std::string> keys{"", "a", "aa", "b", "c", "d"};
  Random random(2);
  Intervals<std::uint64_t> intervals;
  std::vector<std::uint64_t> plain(keys.size());
  for (int round = 0; round < 2000; ++round) {
    const std::size_t from = random.below(keys.size());
    const std::size_t to = from + 1 + random.below(keys.size() - from);
    const std::uint64_t value = random.below(3);
    intervals.assign({keys[from], to == keys.size() ? "" : keys[to]}, value);
    for (std::size_t i = from; i < to; ++i) plain[i] = value;
    std::size_t boundaries = 0;
    for (std::size_t i = 0; i < keys.size(); ++i) {
      REQUIRE(intervals.at(keys[i]) == plain[i]);
      boundaries += plain[i] != (i == 0 ? 0 : plain[i - 1]) ? 1U : 0U;
    }
    REQUIRE(intervals.starts.size() == boundaries);
  }
}

}  // namespace
}  // namespace lockstep::groups
