// Store, from raft::revisions_level on: the actions of actions.hpp.
#include <algorithm>
#include <limits>
#include <map>
#include <set>
#include <utility>

#include "core/base/overloaded.hpp"
#include "core/kv/plain.hpp"
#include "core/kv/sought.hpp"
#include "core/kv/store.hpp"

namespace lockstep::kv {
namespace {

// A key that a transaction touches, as it would be after the steps so far.
struct Touched {
  std::string_view key;
  std::optional<std::uint64_t> size;  // none: absent
  bool is_written = false;
};

bool takes_lease(const Step& step) { return step.verb == Verb::put && step.lease == LeaseId{}; }

}  // namespace

void Store::begin_revisions(Revision since) {
  stamps_.begin(since);
  for (const auto& [key, value] : data_) stamps_.charge(anybody, weight_of(key, value.size()));
}

void Store::restore_value(SavedValue&& saved) {
  if (has_revisions()) stamps_.charge(anybody, weight_of(saved.key, saved.value.size()));
  data_[std::move(saved.key)] = std::move(saved.value);
}

void Store::restore_stamp(const SavedStamp& saved) {
  const auto found = data_.find(saved.key);
  if (found == data_.end()) return;  // damaged on its way: the snapshot's print will not be right
  let_go(saved.key, found->second, stamps_.exchange(saved.key, saved.stamp));
  stamps_.charge(saved.stamp.owner, weight_of(saved.key, found->second.size()));
  if (saved.stamp.lease != LeaseId{}) leases_.attach(saved.stamp.lease, saved.key);
}

// Reads.

Item Store::item(std::string_view key) const {
  const auto found = data_.find(Sought{key});
  if (found == data_.end()) return {};
  const Stamp stamp = stamps_.of(key);
  return {{}, found->second, stamp.revision, stamp.lease};
}

Page Store::page(const Range& range, Revision now) const {
  Page page{now};
  const Span& span = range.span;
  const std::uint32_t most = range.detail == Detail::count ? most_counted : most_listed;
  const std::uint32_t limit = range.limit == 0 ? most : std::min(range.limit, most);
  auto next = range.after < Sought{span.key} ? data_.lower_bound(Sought{span.key})
                                             : data_.upper_bound(range.after);
  for (std::size_t bytes = 0; next != data_.end() && span.has(next->first); ++next) {
    const auto& [key, value] = *next;
    if (range.detail != Detail::count)
      bytes += key.size() + (range.detail == Detail::values ? value.size() : 0);
    if (page.count == limit || (page.count > 0 && bytes > page_bytes)) {
      page.more_after = std::prev(next)->first;
      break;
    }
    ++page.count;
    if (range.detail == Detail::count) continue;
    const Stamp stamp = stamps_.of(key);
    page.items.push_back({span.is_prefix ? key : std::string(),
                          range.detail == Detail::values ? value : std::string(), stamp.revision,
                          stamp.lease});
    if (!span.is_prefix) break;
  }
  return page;
}

// What may be done.

bool Store::holds(const Condition& condition) const {
  const auto found = data_.find(condition.key);
  const Stamp stamp = found == data_.end() ? Stamp{} : stamps_.of(condition.key);
  switch (condition.test) {
    case Test::revision_is: return stamp.revision.value() == condition.number;
    case Test::revision_is_not: return stamp.revision.value() != condition.number;
    case Test::lease_is: return stamp.lease.value() == condition.number;
    case Test::value_is: return found != data_.end() && found->second == condition.value;
  }
  return false;
}

std::optional<FencedOut> Store::fence_refusal(const Fence& fence) const {
  if (!has_revisions() || !fence.issuer.starts_with(lock_prefix)) return fences_.refusal(fence);
  const Stamp lock = data_.contains(fence.issuer) ? stamps_.of(fence.issuer) : Stamp{};
  if (leases_.find(lock.lease) == nullptr) return FencedOut{};
  const Fence good = fence_of_lock(fence.issuer, lock.revision);
  if (fence == good) return std::nullopt;
  return FencedOut{good.token};
}

std::optional<Refused> Store::lease_refusal(TokenId by, LeaseId id) const {
  const Lease* const lease = leases_.find(id);
  if (lease == nullptr) return Refused{Why::no_lease};
  // One that was granted before there were tokens goes on with whoever holds it.
  if (lease->owner == by || lease->owner == anybody || tokens_.roles_of(by)->admin)
    return std::nullopt;
  return Refused{Why::forbidden};
}

// What frees as much as it takes is always done, so that a full store can be emptied.
std::optional<Refused> Store::room_refusal(const Authorized& asked, const Growth& growth) const {
  if (asked.budget && asked.budget->growth) {
    const Amount allowed = *asked.budget->growth;
    if (growth.added > growth.freed + allowed.store) return Refused{Why::store_full};
    if (growth.added > growth.freed_own + allowed.token) return Refused{Why::over_quota};
    return std::nullopt;
  }
  if (asked.capacity != 0 && growth.added > growth.freed &&
      stamps_.weight() + growth.added - growth.freed > asked.capacity)
    return Refused{Why::store_full};
  const Token* const token = tokens_.all().find(asked.by);
  if (token == nullptr || token->bytes == 0) return std::nullopt;
  // A sharded cluster's leases get the part of the quota that the keys in the groups leave.
  const std::uint64_t quota = asked.budget ? asked.budget->quota : token->bytes;
  if (growth.added > growth.freed_own &&
      stamps_.weight(asked.by) + growth.added - growth.freed_own > quota)
    return Refused{Why::over_quota};
  return std::nullopt;
}

// Everything that could fail is found out here, before the first step is taken.
std::optional<Refused> Store::steps_refusal(const Authorized& asked, const std::vector<Step>& steps,
                                            Growth growth) const {
  // The commonest of all needs no look at the store while there is room for it as a new key.
  if (const Step* const put = steps.size() == 1 ? steps.data() : nullptr;
      put != nullptr && takes_lease(*put) && put->value.size() <= largest_value &&
      !room_refusal(asked, {growth.added + weight_of(put->key, put->value.size())}))
    return std::nullopt;
  std::vector<Touched> touched;
  std::uint64_t read = 0;
  for (const Step& step : steps) {
    auto key = std::find_if(touched.begin(), touched.end(),
                            [&](const Touched& one) { return one.key == step.key; });
    if (key == touched.end()) {
      key = touched.insert(key, {step.key, std::nullopt});
      if (const auto found = data_.find(step.key); found != data_.end())
        key->size = found->second.size();
    }
    if (step.verb == Verb::get) {
      read += key->size.value_or(0);
      continue;
    }
    if (!std::exchange(key->is_written, true) && key->size) {
      const std::uint64_t weight = weight_of(step.key, *key->size);
      growth.freed += weight;
      if (asked.by != anybody && stamps_.of(step.key).owner == asked.by) growth.freed_own += weight;
    }
    if (step.verb == Verb::put && step.lease != LeaseId{}) {
      if (const auto refused = lease_refusal(asked.by, step.lease)) return refused;
    }
    const std::uint64_t kept = step.verb == Verb::append ? key->size.value_or(0) : 0;
    key->size = step.verb == Verb::erase ? std::nullopt : std::optional(kept + step.value.size());
    if (key->size > largest_value) return Refused{Why::too_large};
  }
  if (read > largest_value) return Refused{Why::too_large};
  for (const Touched& key : touched) {
    if (key.is_written && key.size) growth.added += weight_of(key.key, *key.size);
  }
  if (!room_refusal(asked, growth)) return std::nullopt;
  if (leases_.refunds()) refund_ending_leases(asked.by, steps, growth);
  return room_refusal(asked, growth);
}

// Counts the leases that end_keyless_leases() will end after these steps.
void Store::refund_ending_leases(TokenId by, const std::vector<Step>& steps, Growth& growth) const {
  std::map<LeaseId, std::set<std::string_view>> detached;
  for (const Step& step : steps) {
    if ((step.verb == Verb::put || step.verb == Verb::erase) && data_.contains(step.key))
      detached[stamps_.of(step.key).lease].insert(step.key);
  }
  for (const Step& step : steps) {
    if (step.verb == Verb::put) detached.erase(step.lease);
  }
  for (const auto& [id, keys] : detached) {
    const Lease* const lease = leases_.is_bound(id) ? leases_.find(id) : nullptr;
    if (lease == nullptr || leases_.keys_of(id, keys.size() + 1).size() > keys.size()) continue;
    growth.freed += lease_weight;
    if (by != anybody && lease->owner == by) growth.freed_own += lease_weight;
  }
}

// Writes.

void Store::write(const Turn& turn, const Step& step, TokenId by, LeaseId lease) {
  change(step.key);
  if (handover_.is_copying()) handover_.tail.note(step.key, turn.revision);
  auto at = data_.lower_bound(Sought{step.key});
  const bool is_new = at == data_.end() || at->first != step.key;
  if (is_new) at = data_.try_emplace(at, step.key);
  const bool appends = step.verb == Verb::append;
  if (appends) lease = is_new ? LeaseId{} : stamps_.of(step.key).lease;
  const Stamp before = stamps_.exchange(step.key, {turn.revision, lease, by});
  if (!is_new) let_go(step.key, at->second, before);
  if (appends) {
    at->second += step.value;
  } else {
    versions_.leave(step.key, at->second);
    // What a token is charged for is what it holds: a long value leaves no room behind.
    if (at->second.capacity() / 2 > step.value.size() + 64) std::string().swap(at->second);
    at->second = step.value;
  }
  stamps_.charge(by, weight_of(step.key, at->second.size()));
  if (lease != LeaseId{}) leases_.attach(lease, step.key);
  if (turn.feed == nullptr) return;
  turn.feed->add({turn.revision, appends ? Happened::append : Happened::put, step.key, step.value,
                  appends ? LeaseId{} : lease});
}

void Store::erase(const Turn& turn, const std::string& key, Happened how) {
  const auto at = data_.find(key);
  if (at == data_.end()) return;
  change(key);
  if (handover_.is_copying()) handover_.tail.note(key, turn.revision);
  let_go(key, at->second, stamps_.erase(key));
  versions_.leave(key, at->second);
  data_.erase(at);
  if (turn.feed != nullptr) turn.feed->add({turn.revision, how, key});
}

void Store::let_go(const std::string& key, const std::string& value, const Stamp& stamp) {
  stamps_.refund(stamp.owner, weight_of(key, value.size()));
  if (stamp.lease != LeaseId{}) leases_.detach(stamp.lease, key);
}

void Store::add_lease(LeaseId id, const Lease& lease) {
  if (leases_.add(id, lease)) stamps_.charge(lease.owner, lease_weight);
}

void Store::end_lease(const Turn& turn, LeaseId id, Happened how) {
  // Frozen keys are deleted by the group that receives them.
  const std::size_t most = handover_.is_frozen() ? 0 : std::numeric_limits<std::size_t>::max();
  for (const std::string& key : leases_.keys_of(id, most)) erase(turn, key, how);
  stamps_.refund(leases_.remove(id).owner, lease_weight);
}

std::vector<LeaseId> Store::leases_of_keys(const std::vector<Step>& steps) const {
  std::vector<LeaseId> found;
  for (const Step& step : steps) {
    if (step.verb != Verb::get && data_.contains(step.key))
      found.push_back(stamps_.of(step.key).lease);
  }
  return found;
}

// Runs after all steps, because a later step may attach a key to a lease that has just lost one.
void Store::end_keyless_leases(const Turn& turn, const std::vector<Step>& steps,
                               const std::vector<LeaseId>& candidates) {
  for (const Step& step : steps) {
    if (step.verb == Verb::put) leases_.unbind(step.lease);
  }
  for (const LeaseId id : candidates) {
    if (leases_.is_bound(id) && !leases_.has_keys(id)) end_lease(turn, id, Happened::erase);
  }
}

Result Store::transact(const Turn& turn, const Authorized& asked, const Transaction& wish) {
  if (const auto fenced = wish.fence ? fence_refusal(*wish.fence) : std::nullopt) return *fenced;
  Committed committed{turn.revision};
  committed.succeeded = std::all_of(wish.conditions.begin(), wish.conditions.end(),
                                    [this](const Condition& one) { return holds(one); });
  const std::vector<Step>& steps = committed.succeeded ? wish.then : wish.otherwise;
  const bool grants = wish.ttl > Duration{} && std::any_of(steps.begin(), steps.end(), takes_lease);
  if (const auto refused = steps_refusal(asked, steps, {grants ? lease_weight : 0}))
    return *refused;
  const LeaseId granted(grants ? turn.revision.value() : 0);
  if (grants) add_lease(granted, {wish.ttl, asked.by});
  std::vector<LeaseId> may_lose_keys;
  if (leases_.has_bound()) may_lose_keys = leases_of_keys(steps);
  if (grants) leases_.bind(may_lose_keys.emplace_back(granted));
  for (const Step& step : steps) {
    if (step.verb == Verb::erase) {
      erase(turn, step.key, Happened::erase);
    } else if (step.verb != Verb::get) {
      write(turn, step, asked.by, takes_lease(step) ? granted : step.lease);
    } else {
      const Item& found = committed.found.emplace_back(item(step.key));
      if (turn.seen == nullptr) continue;
      // Here and not afterwards: a later step may replace it.
      const bool is_there = found.revision != Revision{};
      turn.seen->push_back({is_there ? versions_.see(step.key, found.value.size()) : Sight{},
                            found.revision, found.lease});
    }
  }
  if (leases_.has_bound()) end_keyless_leases(turn, steps, may_lose_keys);
  return committed;
}

Result Store::act(const Turn& turn, const Authorized& asked) {
  if (!has_revisions()) return Refused{Why::malformed};  // no leader proposes it before
  if (const auto refused = tokens_.refusal(asked.by, asked.action)) return *refused;
  const Committed done{turn.revision};
  const std::uint64_t index = turn.revision.value();
  return std::visit(
      Overloaded{[&](const Transaction& wish) { return transact(turn, asked, wish); },
                 [&](const Range& range) -> Result { return page(range, turn.revision); },
                 [](const Procedure& /*of_groups*/) -> Result { return Refused{Why::malformed}; },
                 [&](const Follow&) -> Result { return Refused{Why::too_old}; },
                 [&](const GrantLease& wish) -> Result {
                   if (const auto refused = room_refusal(asked, {lease_weight})) return *refused;
                   add_lease(LeaseId(index), {wish.ttl, asked.by});
                   return done;
                 },
                 [&](const KeepAlive& wish) -> Result {
                   if (const auto refused = lease_refusal(asked.by, wish.lease)) return *refused;
                   leases_.renew(wish.lease);
                   return done;
                 },
                 [&](const RevokeLease& wish) -> Result {
                   if (const auto refused = lease_refusal(asked.by, wish.lease)) return *refused;
                   end_lease(turn, wish.lease, Happened::erase);
                   return done;
                 },
                 [&](const GrantBoundLease& wish) -> Result {
                   if (const auto refused = room_refusal(asked, {lease_weight})) return *refused;
                   add_lease(LeaseId(index), {wish.ttl, asked.by});
                   leases_.bind(LeaseId(index));
                   return done;
                 },
                 [&](const UnbindLease& wish) -> Result {
                   if (const auto refused = lease_refusal(asked.by, wish.lease)) return *refused;
                   if (wish.ends && leases_.is_bound(wish.lease))
                     end_lease(turn, wish.lease, Happened::erase);
                   leases_.unbind(wish.lease);
                   return done;
                 },
                 [&](const AddToken& wish) -> Result {
                   if (!tokens_.add(TokenId(index), wish)) return Refused{Why::name_taken};
                   return done;
                 },
                 [&](const RevokeToken& wish) -> Result {
                   if (!tokens_.revoke(wish.label)) return Refused{Why::no_such_name};
                   return done;
                 }},
      asked.action);
}

// A plain write leaves revisions and changes like any other.
Result Store::act_plainly(const Turn& turn, const Operation& operation) {
  Operation copy = operation;
  const Plain plain = make_action(copy, Authorized{});
  return plain_result(plain, act({turn.revision, turn.feed}, std::get<Authorized>(copy)));
}

}  // namespace lockstep::kv
