// Shards: what a group says of its part of a range, and the keys of leases (scans.hpp).
#include <algorithm>
#include <limits>
#include <utility>

#include "core/groups/shards.hpp"

namespace lockstep::groups {
namespace {

constexpr std::size_t any_number = std::numeric_limits<std::size_t>::max();

// The part has one key, or as many as fit into `bytes`.
// REQUIRES: the range has two keys, and weighs more than that.
const std::string& start_of_last_part(const kv::Data& data, const KeyRange& range,
                                      std::uint64_t bytes) {
  const auto weight_at = [](auto row) { return kv::weight_of(row->first, row->second.size()); };
  auto start = std::prev(range.to.empty() ? data.end() : data.lower_bound(range.to));
  for (std::uint64_t weight = weight_at(start);; --start) {
    weight += weight_at(std::prev(start));
    if (weight > bytes) return start->first;
  }
}

}  // namespace

KeyRange Shards::served_part(const KeyRange& range) const {
  std::string to = tables_.holdings.around(range.from).to;
  while (!range.ends_by(to) && serves(to)) to = tables_.holdings.around(to).to;
  return {range.from, range.ends_by(to) ? range.to : to};
}

// Waiting until there is no lock in the whole part could take for ever.
KeyRange Shards::unlocked_part(const KeyRange& range) const {
  const auto lock = tables_.belongings.locks.lower_bound(range.from);
  const bool ends_there = lock != tables_.belongings.locks.end() && range.has(lock->first);
  return {range.from, ends_there ? lock->first : range.to};
}

std::optional<kv::Revision> Shards::oldest_lock(const KeyRange& range) const {
  std::optional<kv::Revision> oldest;
  const auto& locks = tables_.belongings.locks;
  for (auto lock = locks.lower_bound(range.from); lock != locks.end() && range.has(lock->first);
       ++lock)
    oldest = std::min(oldest.value_or(tables_.revision), lock->second.ticket);
  return oldest;
}

Outcome Shards::scan(const Scan& asked, const Feed& feed) const {
  if (auto refused = refusal(asked.range.from)) return *std::move(refused);
  if (tables_.revision < asked.floor) return Pending{};
  const KeyRange part = served_part(asked.range);
  if (std::holds_alternative<AskRevision>(asked.question))
    return Scanned{self_, part.to, tables_.revision, kv::Done{}};
  const auto* const wish = std::get_if<kv::Follow>(&asked.question);
  if (wish == nullptr) {
    // Of a locked key neither the value nor the lease is known.
    if (tables_.belongings.locks.contains(part.from)) return Later{Delay::locked};
    const auto* const keys = std::get_if<kv::Range>(&asked.question);
    return keys != nullptr ? list(unlocked_part(part), *keys)
                           : list(unlocked_part(part), std::get<KeysOf>(asked.question));
  }
  const kv::Revision closed = oldest_lock(part).value_or(tables_.revision);
  return Scanned{self_, part.to, tables_.revision, feed.follow(part, wish->after, closed)};
}

Outcome Shards::list(const KeyRange& part, const kv::Range& wish) const {
  kv::Page page{tables_.revision};
  const bool has_values = wish.detail == kv::Detail::values;
  const kv::Data& data = store_.data();
  auto next = data.lower_bound(part.from);
  const auto end = !part.has(part.from) ? next
                   : part.to.empty()    ? data.end()
                                        : data.lower_bound(part.to);
  // The walk waits for memory at each node. The texts come meanwhile, and are copied after it.
  std::vector<const kv::Data::value_type*> listed;
  for (std::size_t bytes = 0; next != end; ++next) {
    const auto& [key, value] = *next;
    if (wish.detail != kv::Detail::count) bytes += key.size() + (has_values ? value.size() : 0);
    if (page.count > 0 && (page.count >= wish.limit || bytes > kv::page_bytes)) {
      page.more_after = std::prev(next)->first;
      break;
    }
    ++page.count;
    if (wish.detail == kv::Detail::count) continue;
    __builtin_prefetch(key.data());
    __builtin_prefetch(value.data());
    __builtin_prefetch(value.data() + value.size());
    listed.push_back(&*next);
  }
  page.items.reserve(listed.size());
  for (const auto* one : listed)
    page.items.push_back({one->first, has_values ? one->second : std::string(), {}, {}});
  store_.stamps().fill_in(page.items);
  if (page.count > page.items.size()) page.items.push_back({std::prev(next)->first, {}, {}, {}});
  return Scanned{self_, part.to, tables_.revision, std::move(page)};
}

Outcome Shards::list(const KeyRange& part, KeysOf wish) const {
  kv::Page page{tables_.revision};
  for (std::string& key : store_.leases().keys_of(wish.lease, any_number)) {
    if (!part.has(key) || page.items.size() > most_leased) continue;
    page.items.push_back({std::move(key), {}, {}, wish.lease});
  }
  return Scanned{self_, part.to, tables_.revision, std::move(page)};
}

Outcome Shards::weigh(const Weigh& asked) const {
  if (auto refused = refusal(asked.range.from)) return *std::move(refused);
  if (store_.stamps().weight() <= asked.bytes) return Done{};
  const kv::Data& data = store_.data();
  const std::string* middle = nullptr;
  std::uint64_t weight = 0;
  for (auto next = data.lower_bound(asked.range.from);
       next != data.end() && asked.range.has(next->first); ++next) {
    if (weight > 0 && (middle == nullptr || weight <= asked.bytes / 2)) middle = &next->first;
    weight += kv::weight_of(next->first, next->second.size());
    // Balancing gives away a group's last shards, so the heavy rest must come first and stay.
    if (middle != nullptr && weight > asked.bytes + asked.bytes / 2)
      return SplitShard{start_of_last_part(data, asked.range, asked.bytes / 2)};
  }
  return weight > asked.bytes && middle != nullptr ? Outcome(SplitShard{*middle}) : Done{};
}

Outcome Shards::perform(const Raise& asked) {
  tables_.revision = asked.to;
  return Done{};
}

std::vector<kv::LeaseId> Shards::leases() const {
  std::vector<kv::Saved> saved;
  store_.leases().save(saved);
  std::vector<kv::LeaseId> all;
  all.reserve(saved.size());
  for (const kv::Saved& one : saved) all.push_back(std::get<kv::SavedLease>(one).id);
  return all;
}

std::vector<std::string> Shards::writable_keys_of(kv::LeaseId lease) const {
  std::vector<std::string> keys = store_.leases().keys_of(lease, any_number);
  std::erase_if(keys, [this](const std::string& key) {
    return !serves(key) || tables_.belongings.locks.contains(key);
  });
  return keys;
}

std::optional<Outcome> Shards::settled_end(kv::LeaseId lease) const {
  if (store_.leases().find(lease) == nullptr) return Done{};
  if (!store_.leases().keys_of(lease, 1).empty() && writable_keys_of(lease).empty())
    return Pending{};
  return std::nullopt;
}

Outcome Shards::perform(const EndLease& asked, Feed& feed) {
  ++tables_.revision;
  const kv::Happened how = asked.has_expired ? kv::Happened::expire : kv::Happened::erase;
  for (std::string& key : writable_keys_of(asked.lease)) {
    write({key, std::nullopt, tables_.revision});
    feed.add({tables_.revision, how, std::move(key)});
  }
  if (!store_.leases().keys_of(asked.lease, 1).empty()) return Pending{};
  apply_unjudged(store_, tables_.revision,
                 {{}, {}, {}, kv::Authorized{.action = kv::RevokeLease{asked.lease}}}, nullptr);
  return Done{};
}

}  // namespace lockstep::groups
