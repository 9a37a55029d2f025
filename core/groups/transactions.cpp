#include "core/groups/transactions.hpp"

#include <algorithm>
#include <utility>

#include "core/groups/patch.hpp"
#include "core/groups/procedures.hpp"

namespace lockstep::groups {
namespace {

std::vector<std::string> keys_in(const kv::Action& action) {
  if (!kv::is_well_formed(action)) return {};
  if (const auto* range = std::get_if<kv::Range>(&action);
      range != nullptr && !range->span.is_prefix)
    return {range->span.key};
  if (const auto* procedure = std::get_if<kv::Procedure>(&action)) return procedure->keys;
  const auto* const wish = std::get_if<kv::Transaction>(&action);
  if (wish == nullptr || wish->ttl != Duration{}) return {};
  std::vector<std::string> keys;
  if (wish->fence && wish->fence->issuer.starts_with(kv::lock_prefix))
    keys.push_back(wish->fence->issuer);
  for (const kv::Condition& one : wish->conditions) keys.push_back(one.key);
  for (const kv::Step& step : wish->then) keys.push_back(step.key);
  for (const kv::Step& step : wish->otherwise) keys.push_back(step.key);
  std::sort(keys.begin(), keys.end());
  keys.erase(std::unique(keys.begin(), keys.end()), keys.end());
  return keys;
}

void introduce(kv::Store& store, kv::LeaseId lease) {
  if (lease != kv::LeaseId{} && store.leases().find(lease) == nullptr)
    store.restore({kv::SavedLease{lease, {kv::longest_ttl, kv::anybody}}});
}

// Only tokens that can have a quota own keys.
kv::TokenId owner_for(const kv::Authorized& write) {
  return write.budget && write.by > kv::the_members ? write.by : kv::anybody;
}

std::uint64_t weight_in(const kv::Store& store, const std::string& key) {
  const auto found = store.data().find(key);
  return found == store.data().end() ? 0 : kv::weight_of(key, found->second.size());
}

// Takes their values.
kv::Store store_of(std::vector<LockedKey>& locked) {
  std::vector<kv::Saved> values, stamps{kv::SavedRevisions{kv::Revision(1)}};
  kv::Store store({.deduplicate = false});
  for (LockedKey& one : locked) {
    if (one.item.revision == kv::Revision{}) continue;
    introduce(store, one.item.lease);
    values.emplace_back(kv::SavedValue{one.item.key, std::move(one.item.value)});
    stamps.emplace_back(kv::SavedStamp{one.item.key, {one.item.revision, one.item.lease, {}}});
  }
  store.restore(std::move(values));
  store.restore(std::move(stamps));
  return store;
}

// What was appended to the key, if nothing else happened to it.
std::optional<std::string> appended_to(const std::string& key, const kv::Feed& feed) {
  std::optional<std::string> suffix;
  for (auto change = feed.after({}); change != feed.end(); ++change) {
    if (change->key != key) continue;
    if (change->what != kv::Happened::append) return std::nullopt;
    suffix = std::move(suffix).value_or("") + change->value;
  }
  return suffix;
}

const kv::Transaction* transaction_in(const kv::Operation& operation) {
  const auto* const asked = std::get_if<kv::Authorized>(&operation);
  return asked != nullptr ? std::get_if<kv::Transaction>(&asked->action) : nullptr;
}

bool has_step(const kv::Transaction& wish, const auto& matches) {
  return std::any_of(wish.then.begin(), wish.then.end(), matches) ||
         std::any_of(wish.otherwise.begin(), wish.otherwise.end(), matches);
}

}  // namespace

const kv::Fence* granted_fence_of(const kv::Operation& operation) {
  const kv::Transaction* const wish = transaction_in(operation);
  if (wish == nullptr || !wish->fence || wish->fence->issuer.starts_with(kv::lock_prefix))
    return nullptr;
  return &*wish->fence;
}

const std::string* fence_only_key_of(const kv::Operation& operation) {
  const kv::Transaction* const wish = transaction_in(operation);
  if (wish == nullptr || !wish->fence || !wish->fence->issuer.starts_with(kv::lock_prefix))
    return nullptr;
  const auto names_key = [wish](const auto& one) { return one.key == wish->fence->issuer; };
  const bool is_named = has_step(*wish, names_key) ||
                        std::any_of(wish->conditions.begin(), wish->conditions.end(), names_key);
  return is_named ? nullptr : &wish->fence->issuer;
}

bool is_procedure(const kv::Operation& operation) {
  const auto* const asked = std::get_if<kv::Authorized>(&operation);
  return asked != nullptr && std::holds_alternative<kv::Procedure>(asked->action);
}

bool may_write(const kv::Operation& operation, const std::string& key) {
  const kv::Transaction* const wish = transaction_in(operation);
  const auto writes = [&](const kv::Step& one) {
    return one.key == key && one.verb != kv::Verb::get;
  };
  return wish == nullptr || has_step(*wish, writes);
}

std::vector<std::string> keys_of(const kv::Operation& operation) {
  if (const auto* asked = std::get_if<kv::Authorized>(&operation)) return keys_in(asked->action);
  if (kv::needs_fencing(operation)) return {};
  const std::string& key = kv::key_in(operation);
  if (key.empty() || key.size() > kv::longest_key) return {};
  return {key};
}

kv::Reply apply_unjudged(kv::Store& store, kv::Revision revision, const kv::ClientRequest& request,
                         kv::Feed* feed) {
  if (const auto* asked = std::get_if<kv::Authorized>(&request.operation);
      asked != nullptr && std::holds_alternative<kv::Procedure>(asked->action))
    return kv::Completed{request.serial, apply_procedure(store, revision, *asked, feed)};
  kv::Command command = request;
  if (auto* const asked =
          std::get_if<kv::Authorized>(&std::get<kv::ClientRequest>(command).operation)) {
    asked->by = owner_for(*asked);
    if (const auto* wish = std::get_if<kv::Transaction>(&asked->action)) {
      for (const kv::Step& step : wish->then) introduce(store, step.lease);
      for (const kv::Step& step : wish->otherwise) introduce(store, step.lease);
      if (asked->budget)
        return kv::Completed{request.serial, store.apply_trusted(revision, *asked, feed)};
    }
  }
  return store.apply(revision, command, feed);
}

void write_unjudged(kv::Store& store, kv::Revision revision, kv::Step step, kv::Feed* feed,
                    kv::TokenId owner) {
  introduce(store, step.lease);
  kv::Transaction wish;
  wish.then.push_back(std::move(step));
  store.apply_trusted(revision, {.by = owner, .action = std::move(wish)}, feed);
}

Decide decide(const TransactionId& id, kv::ClientRequest request, std::vector<LockedKey> locked,
              bool keeps_appends) {
  kv::Store store = store_of(locked);
  kv::Revision revision;
  std::uint64_t fullest = 0;
  std::vector<std::uint64_t> old_weights;
  for (const LockedKey& one : locked) {
    revision = std::max(revision, one.ticket.next());
    fullest = std::max(fullest, one.weight);
    old_weights.push_back(weight_in(store, one.item.key));
  }
  auto& write = std::get<kv::Authorized>(request.operation);
  if (write.budget) {  // the limits are checked when the decision is admitted
    write.budget->growth.reset();
    write.capacity = 0;
  } else if (write.capacity != 0) {  // it may grow by what the fullest of its groups may
    write.capacity += store.stamps().weight() - std::min(write.capacity - 1, fullest);
  }
  kv::Feed changes(~std::uint64_t{0});
  const bool may_append = keeps_appends && std::holds_alternative<kv::Transaction>(write.action);
  kv::Feed* const feed = may_append ? &changes : nullptr;
  Decide decision{
      id, std::get<kv::Completed>(apply_unjudged(store, revision, request, feed)).result, {}};
  std::uint64_t bytes = 0;
  for (const LockedKey& one : locked) {
    const auto value = store.data().find(one.item.key);
    const kv::Stamp after =
        value == store.data().end() ? kv::Stamp{} : store.stamps().of(one.item.key);
    Intent& intent = decision.intents.emplace_back(Intent{
        one.item.key, one.ticket, after.revision != one.item.revision, {}, revision, after.lease});
    if (intent.writes && write.budget) {
      const std::uint64_t freed = old_weights[decision.intents.size() - 1];
      intent.charge = {store.stamps().of(intent.key).owner,
                       weight_in(store, intent.key),
                       {freed, one.owner == write.by ? freed : 0}};
    }
    if (!intent.writes || after.revision == kv::Revision{}) continue;
    intent.value = appended_to(intent.key, changes);
    intent.writes = !intent.value;
    if (intent.writes) intent.value = value->second;
    bytes += intent.value->size();
  }
  if (const auto* committed = std::get_if<kv::Committed>(&decision.result)) {
    for (const kv::Item& item : committed->found) bytes += item.value.size();
  }
  // The decision is one entry, and holds all values that are read or written.
  if (bytes > kv::largest_value) refuse(decision, kv::Why::too_large);
  return decision;
}

void use_patches(Decide& decision, const std::vector<LockedKey>& locked) {
  constexpr std::size_t bytes_of_flag = 11;  // with its escape value
  for (std::size_t place = 0; place < decision.intents.size(); ++place) {
    Intent& intent = decision.intents[place];
    const std::string& old = locked.at(place).item.value;
    if (!intent.writes || !intent.value || old.empty()) continue;
    auto patch = make_patch(old, *intent.value);
    if (!patch || patch->size() + bytes_of_flag >= intent.value->size()) continue;
    intent.value = std::move(patch);
    intent.is_patch = true;
  }
}

void refuse(Decide& decision, kv::Why why) {
  decision.result = kv::Refused{why};
  for (Intent& intent : decision.intents) intent = {intent.key, intent.ticket};
}

}  // namespace lockstep::groups
