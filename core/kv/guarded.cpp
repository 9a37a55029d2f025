#include "core/kv/guarded.hpp"

#include <algorithm>
#include <utility>

#include "core/wire/codec.hpp"

namespace lockstep::kv {
namespace {

GuardedValue guarded_in(std::string_view bytes) {
  return wire::decode<GuardedValue>(bytes).value();
}

}  // namespace

void GuardedValues::write(const std::string& key, const GuardedValue& kept) {
  const auto found = encoded_.find(key);
  for (auto& scan : scans_) {
    if (scan) scan->leave(key, found == encoded_.end() ? nullptr : &found->second);
  }
  if (found != encoded_.end()) encoded_.erase(found);
  if (kept.value || !taken_over_.ended) wire::encode(kept, encoded_[key]);
}

bool GuardedValues::lacks(const fencing::Action& action) const {
  return !taken_over_.ended && read(action.key).token < action.token;
}

void GuardedValues::take_over(const TakeOver& brought) {
  for (const fencing::Action& action : brought.values) {
    if (lacks(action)) write(action.key, {action.token, action.value});
  }
  if (taken_over_.ended || !brought.values.empty()) return;
  std::vector<NodeId>& from = taken_over_.from;
  const auto is_done = [&](NodeId id) { return std::binary_search(from.begin(), from.end(), id); };
  if (!is_done(brought.member))
    from.insert(std::upper_bound(from.begin(), from.end(), brought.member), brought.member);
  if (!std::all_of(brought.voters.begin(), brought.voters.end(), is_done)) return;

  taken_over_ = {{}, true};
  std::vector<std::string> deleted;
  for (const auto& [key, bytes] : encoded_) {
    if (!guarded_in(bytes).value) deleted.push_back(key);
  }
  for (const std::string& key : deleted) write(key, {});
}

GuardedValue GuardedValues::read(std::string_view key) const {
  const auto found = encoded_.find(key);
  return found == encoded_.end() ? GuardedValue{} : guarded_in(found->second);
}

std::optional<SavedGuarded> GuardedValues::first_from(std::string_view key) const {
  for (auto next = encoded_.lower_bound(key); next != encoded_.end(); ++next) {
    GuardedValue kept = guarded_in(next->second);
    if (kept.value) return SavedGuarded{next->first, std::move(kept)};
  }
  return std::nullopt;
}

void GuardedValues::begin_scan(std::size_t purpose) {
  std::vector<Saved> others;
  if (taken_over_ != TakenOver{}) others.emplace_back(taken_over_);
  scans_.at(purpose).emplace(std::move(others));
}

std::vector<Saved> GuardedValues::next_part(std::size_t bytes, std::size_t purpose) {
  std::vector<Saved> part = scans_.at(purpose).value().next(encoded_, bytes);
  for (Saved& saved : part) {
    if (auto* plain = std::get_if<SavedValue>(&saved))
      saved = SavedGuarded{std::move(plain->key), guarded_in(plain->value)};
  }
  return part;
}

}  // namespace lockstep::kv
