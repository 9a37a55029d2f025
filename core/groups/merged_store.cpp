#include "core/groups/merged_store.hpp"

#include <algorithm>

#include "core/groups/patch.hpp"

namespace lockstep::groups {

void MergedStore::add(GroupId group, const Tables& tables) {
  revision_ = std::max(revision_, tables.revision);
  tables.holdings.each({}, [&](const KeyRange& range, const Holding& holding) {
    if (!holding.is_served() && holding.stage != Stage::frozen) return;
    const Copy copy{group, {holding.number, holding.stage == Stage::serving}};
    copies_.each(range, [&](const KeyRange& part, const Copy& known) {
      if (known.rank < copy.rank) copies_.assign(part, copy);
    });
  });
  for (const auto& [key, lock] : tables.belongings.locks) locks_[{group, key}] = lock;
  for (const auto& [id, transaction] : tables.belongings.transactions) {
    if (!transaction.decision.empty()) decisions_[id] = transaction.decision;
  }
}

void MergedStore::resolve() {
  for (const auto& [id, intents] : std::exchange(decisions_, {})) {
    for (const Intent& intent : intents) {
      revision_ = std::max(revision_, intent.revision);
      const auto lock = locks_.find({copies_.at(intent.key).group.value_or(map_group), intent.key});
      const bool is_unapplied = lock != locks_.end() && lock->second == Lock{id, intent.ticket};
      if (is_unapplied && (intent.writes || intent.value)) writes_[intent.key] = intent;
    }
  }
  locks_.clear();
}

void MergedStore::filter_system(std::vector<kv::Saved>& part) const {
  std::erase_if(part, [this](const kv::Saved& saved) {
    if (const auto* row = std::get_if<kv::SavedValue>(&saved))
      return copies_.at(row->key).group.has_value();
    const auto* const stamp = std::get_if<kv::SavedStamp>(&saved);
    return stamp != nullptr && copies_.at(stamp->key).group.has_value();
  });
}

std::vector<KeyRange> MergedStore::uncovered() const {
  std::vector<KeyRange> ranges;
  copies_.each({}, [&](const KeyRange& range, const Copy& copy) {
    if (!copy.group) ranges.push_back(range);
  });
  return ranges;
}

void MergedStore::filter(GroupId group, std::vector<kv::Saved>& part) {
  const auto is_own = [&](const std::string& key) { return copies_.at(key).group == group; };
  for (kv::Saved& saved : std::exchange(part, {})) {
    if (const auto* lease = std::get_if<kv::SavedLease>(&saved)) {
      part.emplace_back(kv::SavedLease{lease->id, {}});
    } else if (const auto* stamp = std::get_if<kv::SavedStamp>(&saved)) {
      if (is_own(stamp->key) && !writes_.contains(stamp->key)) part.push_back(std::move(saved));
    } else if (const auto* row = std::get_if<kv::SavedValue>(&saved);
               row != nullptr && is_own(row->key)) {
      const auto write = writes_.find(row->key);
      if (write == writes_.end()) {
        part.push_back(std::move(saved));
      } else if (Intent& intent = write->second; intent.appends()) {
        intent.value->insert(0, row->value);
      } else if (std::exchange(intent.is_patch, false)) {
        // As in a commit, a patch that does not fit leaves the value as it is.
        intent.value = apply_patch(row->value, intent.value.value_or("")).value_or(row->value);
      }
    }
  }
}

std::vector<kv::Saved> MergedStore::next_write() {
  std::vector<kv::Saved> part;
  while (part.empty() && !writes_.empty()) {
    Intent write = std::move(writes_.extract(writes_.begin()).mapped());
    // A patch is left only if its key was lost, in a partly dropped copy of a shard.
    if (!write.value || write.is_patch) continue;
    if (write.lease != kv::LeaseId{}) part.emplace_back(kv::SavedLease{write.lease, {}});
    part.emplace_back(kv::SavedValue{write.key, *std::move(write.value)});
    part.emplace_back(kv::SavedStamp{write.key, {write.revision, write.lease, write.charge.owner}});
  }
  return part;
}

}  // namespace lockstep::groups
