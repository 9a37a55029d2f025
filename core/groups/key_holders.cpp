#include "core/groups/key_holders.hpp"

#include <string>

#include "core/kv/feed.hpp"

namespace lockstep::groups {

std::set<GroupId> holders_of(const ShardMap& map, const std::vector<KeyRange>& ranges) {
  std::set<GroupId> holders;
  if (map.shards.empty()) return holders;
  for (const KeyRange& range : ranges) {
    const KeyRange starts{map.shard_of(range.from).from, range.to};
    for (auto shard = map.shards.lower_bound(starts.from);
         shard != map.shards.end() && starts.has(shard->first); ++shard)
      holders.insert(shard->second.group);
    for (const PendingMove& one : map.moves) {
      if (starts.has(one.move.range.from)) holders.insert(one.move.to);
    }
  }
  return holders;
}

std::vector<KeyRange> scope_of(const kv::Roles& roles) {
  if (roles.admin) return {KeyRange{}};
  // A write may carry the fencing token of any lock.
  std::vector<KeyRange> ranges{kv::range_of({std::string(kv::lock_prefix), true})};
  for (const auto* const prefixes : {&roles.read, &roles.write}) {
    for (const std::string& prefix : *prefixes) ranges.push_back(kv::range_of({prefix, true}));
  }
  return ranges;
}

}  // namespace lockstep::groups
