#include "core/groups/usage.hpp"

#include <algorithm>
#include <set>

#include "core/base/digest.hpp"
#include "core/groups/shards.hpp"

namespace lockstep::groups {
namespace {

// Takes the keys of the range out of `usage`, and returns their size.
kv::Amount leave_out(const kv::Store& store, const KeyRange& range, Usage& usage) {
  kv::Amount sum;
  for (auto row = store.data().lower_bound(range.from);
       row != store.data().end() && range.has(row->first); ++row) {
    const std::uint64_t weight = kv::weight_of(row->first, row->second.size());
    sum.store += weight;
    if (usage.asked.token == kv::anybody) continue;
    const kv::TokenId owner = store.stamps().of(row->first).owner;
    if (owner == usage.asked.token) sum.token += weight;
    if (std::uint64_t* const listed = usage.of_tokens.find(owner)) *listed -= weight;
  }
  usage.stored = usage.stored - sum;
  return sum;
}

kv::Amount claim_of(const Usage& usage, const std::set<MapNumber>& arrived) {
  kv::Amount claim = usage.stored + usage.reserved;
  for (const auto& [move, amount] : usage.frozen) {
    if (!arrived.contains(move)) claim = claim + amount;
  }
  return claim;
}

}  // namespace

Usage usage_of(const Shards& shards, const AskUsage& asked) {
  const kv::Store& store = shards.store();
  // The system group pays for leases.
  const std::uint64_t of_keys = store.stamps().weight() - store.leases().size() * kv::lease_weight;
  Usage usage{asked, {of_keys, store.stamps().weight(asked.token)}};
  if (asked.token == kv::the_members) usage.of_tokens = store.stamps().weights();
  for (const auto& [id, transaction] : shards.tables().belongings.transactions) {
    for (const Intent& intent : transaction.decision) {
      usage.reserved.store += intent.charge.added;
      if (intent.charge.owner == asked.token) usage.reserved.token += intent.charge.added;
    }
  }
  Digest digest;
  fold(digest, shards.tables().holdings);
  usage.holdings = digest.value();
  if (!asked.is_exact) return usage;
  shards.tables().holdings.each({}, [&](const KeyRange& range, const Holding& holding) {
    if (holding.stage == Stage::serving) usage.arrived.push_back(holding.number);
    if (holding.is_served()) return;
    const kv::Amount amount = leave_out(store, range, usage);
    if (holding.stage == Stage::frozen) usage.frozen[holding.number] = amount;
  });
  return usage;
}

TotalUsage total_usage(const Usages& first, const Usages& second,
                       const FlatMap<GroupId, std::vector<NodeId>>& members) {
  std::set<MapNumber> arrived;
  for (const auto& [group, usage] : first)
    arrived.insert(usage.arrived.begin(), usage.arrived.end());
  kv::Amount certain, uncertain;
  FlatMap<NodeId, std::uint64_t> on_member;
  for (const auto& [group, nodes] : members) {
    const Usage& a = *first.find(group);
    const Usage& b = *second.find(group);
    const kv::Amount low = min_of(a.stored, b.stored);
    uncertain = uncertain + (max_of(claim_of(a, arrived), claim_of(b, arrived)) - low);
    certain.token += low.token;
    for (const NodeId node : nodes)
      certain.store = std::max(certain.store, on_member[node] += low.store);
  }
  return {certain, certain + uncertain};
}

}  // namespace lockstep::groups
