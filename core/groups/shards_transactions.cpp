// Shards: the home of transactions over groups, and a participant in them (transactions.hpp). Each
// call's first key is served here.
#include <algorithm>
#include <utility>

#include "core/groups/patch.hpp"
#include "core/groups/shards.hpp"

namespace lockstep::groups {

// The home.

const TransactionId* Shards::underway(const kv::ClientRequest& request,
                                      const std::string& home) const {
  const auto& all = tables_.belongings.transactions;
  if (all.empty()) return nullptr;
  for (auto one = all.lower_bound({home, {}, {}}); one != all.end() && one->first.home == home;
       ++one) {
    const kv::ClientRequest& begun = one->second.request;
    if (session_of(begun) == session_of(request) && begun.serial == request.serial)
      return &one->first;
  }
  return nullptr;
}

Outcome Shards::perform(const Decide& asked) {
  OpenTransaction* const open = tables_.belongings.transactions.find(asked.id);
  if (open == nullptr || !open->decision.empty()) return Gone{};
  open->decision = asked.intents;
  remember(open->request, asked.id.home, asked.result);
  if (std::holds_alternative<DroppedResult>(asked.result))
    return kv::Reply(kv::Stale{open->request.serial});
  return kv::Reply(kv::Completed{open->request.serial, asked.result});
}

Outcome Shards::perform(const Abort& asked) {
  const OpenTransaction* const open = tables_.belongings.transactions.find(asked.id);
  if (open == nullptr || !open->decision.empty()) return Gone{};
  tables_.belongings.transactions.erase(asked.id);
  return Done{};
}

Outcome Shards::perform(const Forget& asked) {
  tables_.belongings.transactions.erase(asked.id);
  return Done{};
}

Outcome Shards::answer(const AskWrites& asked) const {
  const OpenTransaction* const open = tables_.belongings.transactions.find(asked.id);
  if (open == nullptr) return Gone{};
  return may_write(open->request.operation, asked.key) ? Outcome(Pending{}) : Done{};
}

// A participant.

bool Shards::may_lock(const TransactionId& id, const std::string& key) const {
  const Lock* const lock = tables_.belongings.locks.find(key);
  return serves(key) && (lock == nullptr || lock->holder == id);
}

Outcome Shards::perform(const Prepare& asked) {
  Prepared prepared;
  ++tables_.revision;
  std::uint64_t bytes = 0;
  for (const std::string& key : asked.keys) {
    if (!may_lock(asked.id, key)) break;
    kv::Item item = store_.item(key);
    bytes += item.value.size();
    if (bytes > kv::largest_value) break;  // the answer is one message
    item.key = key;
    tables_.belongings.locks.insert(key, {asked.id, tables_.revision});
    prepared.keys.push_back({std::move(item), tables_.belongings.locks[key].ticket,
                             store_.stamps().weight(), store_.stamps().of(key).owner});
  }
  return prepared;
}

Outcome Shards::perform(const CheckLock& asked) {
  raise_to(asked.floor);
  const kv::Item item = store_.item(asked.key);
  LockChecked checked{{{asked.key, {}, item.revision, item.lease}, ++tables_.revision}};
  ++tables_.revision;  // the transaction's own
  if (const Lock* const lock = tables_.belongings.locks.find(asked.key))
    checked.locked_by = lock->holder;
  return checked;
}

Outcome Shards::perform(const Commit& asked, Feed& feed) {
  Confirmed confirmed;
  for (const Intent& intent : asked.intents) {
    if (!serves(intent.key)) break;
    ++confirmed.count;
    const Lock* const lock = tables_.belongings.locks.find(intent.key);
    if (lock == nullptr || *lock != Lock{asked.id, intent.ticket}) continue;
    tables_.belongings.locks.erase(intent.key);
    tables_.revision = std::max(tables_.revision.next(), intent.revision);
    Row row{intent.key, intent.value, intent.revision, intent.lease, intent.charge.owner};
    if (intent.appends()) {
      row.value->insert(0, store_.item(intent.key).value);
      write(std::move(row));
      feed.add({intent.revision, kv::Happened::append, intent.key, *intent.value});
    } else if (intent.is_patch) {
      // A locked value cannot change, so a patch fits unless the group's logs have diverged.
      row.value = apply_patch(store_.item(intent.key).value, intent.value.value_or(""));
      if (row.value) write(std::move(row), &feed);
    } else if (intent.writes) {
      write(std::move(row), &feed);
    }
  }
  return confirmed;
}

Outcome Shards::perform(const Release& asked) {
  const Lock* const lock = tables_.belongings.locks.find(asked.key);
  if (lock == nullptr || lock->holder != asked.id) return Gone{};
  tables_.belongings.locks.erase(asked.key);
  return Done{};
}

}  // namespace lockstep::groups
