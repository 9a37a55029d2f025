#include "core/groups/balance.hpp"

#include <algorithm>
#include <deque>

namespace lockstep::groups {

std::vector<MoveShard> moves_to_balance(const ShardMap& map) {
  FlatMap<std::string, GroupId> moving;
  for (const PendingMove& one : map.moves) moving[one.move.range.from] = one.move.to;
  FlatMap<GroupId, std::deque<std::string>> held;  // given away from the back
  std::vector<GroupId> joined;
  for (const auto& [id, group] : map.groups) {
    held[id];
    if (id != map_group && group.joined) joined.push_back(id);
  }
  for (const auto& [first, owner] : map.shards) {
    if (const GroupId* const to = moving.find(first))
      held[*to].push_front(first);
    else
      held[owner.group].push_back(first);
  }

  // Who has most keeps the larger shares.
  std::stable_sort(joined.begin(), joined.end(),
                   [&](GroupId a, GroupId b) { return held[a].size() > held[b].size(); });
  FlatMap<GroupId, std::size_t> shares;
  for (std::size_t rank = 0; rank < joined.size(); ++rank)
    shares[joined[rank]] = (map.shards.size() + joined.size() - 1 - rank) / joined.size();

  std::vector<MoveShard> moves;
  for (auto& [id, firsts] : held) {
    for (; firsts.size() > shares[id]; firsts.pop_back()) moves.push_back({firsts.back(), id});
  }
  auto next = moves.begin();
  for (const GroupId id : joined) {
    for (std::size_t has = held[id].size(); has < shares[id]; ++has) (next++)->to = id;
  }
  return moves;
}

}  // namespace lockstep::groups
