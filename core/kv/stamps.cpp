#include "core/kv/stamps.hpp"

#include <utility>

#include "core/base/check.hpp"
#include "core/kv/sought.hpp"
#include "core/wire/codec.hpp"

namespace lockstep::kv {
namespace {

Stamp stamp_in(std::string_view bytes) {
  Stamp stamp;
  check(wire::decode_into(bytes, stamp), "a stamp is as it was encoded");
  return stamp;
}

}  // namespace

Stamp Stamps::of(std::string_view key) const {
  const auto found = encoded_.find(Sought{key});
  return found == encoded_.end() ? Stamp{since_, {}, anybody} : stamp_in(found->second);
}

void Stamps::fill_in(std::vector<Item>& items) const {
  auto next = items.empty() ? encoded_.end() : encoded_.lower_bound(Sought{items.front().key});
  // The texts of the keys come from memory side by side, and not one after the other.
  auto ahead = next;
  for (std::size_t left = items.size(); left > 0 && ahead != encoded_.end(); --left, ++ahead)
    __builtin_prefetch(ahead->first.data());
  for (Item& item : items) {
    const bool has_one = next != encoded_.end() && next->first == item.key;
    const Stamp stamp = has_one ? stamp_in((next++)->second) : Stamp{since_, {}, anybody};
    item.revision = stamp.revision;
    item.lease = stamp.lease;
  }
}

std::vector<std::pair<std::string, Revision>> Stamps::newer_than(Revision revision) const {
  std::vector<std::pair<std::string, Revision>> keys;
  for (const auto& [key, encoded] : encoded_) {
    if (const Revision own = stamp_in(encoded).revision; own > revision)
      keys.emplace_back(key, own);
  }
  return keys;
}

Stamp Stamps::leave(const std::string& key, const std::string* encoded) {
  for (auto& scan : scans_) {
    if (scan) scan->leave(key, encoded);
  }
  return encoded == nullptr ? Stamp{since_, {}, anybody} : stamp_in(*encoded);
}

Stamp Stamps::exchange(const std::string& key, const Stamp& stamp) {
  // A snapshot brings them in their order.
  const bool is_last = encoded_.empty() || encoded_.rbegin()->first < Sought{key};
  auto at = is_last ? encoded_.end() : encoded_.lower_bound(Sought{key});
  if (is_last || at->first != key) at = encoded_.try_emplace(at, key);
  std::string& encoded = at->second;
  const Stamp before = leave(key, encoded.empty() ? nullptr : &encoded);
  encoded.clear();
  wire::encode(stamp, encoded);
  return before;
}

Stamp Stamps::erase(const std::string& key) {
  const auto found = encoded_.find(key);
  if (found == encoded_.end()) return leave(key, nullptr);
  const Stamp before = leave(key, &found->second);
  encoded_.erase(found);
  return before;
}

void Stamps::charge(TokenId owner, std::uint64_t weight) {
  weight_ += weight;
  if (owner != anybody) weights_[owner] += weight;
}

void Stamps::refund(TokenId owner, std::uint64_t weight) {
  weight_ -= weight;
  if (owner != anybody && (weights_[owner] -= weight) == 0) weights_.erase(owner);
}

std::uint64_t Stamps::weight(TokenId owner) const {
  const std::uint64_t* const found = weights_.find(owner);
  return found == nullptr ? 0 : *found;
}

void Stamps::begin_scan(std::size_t purpose) {
  std::vector<Saved> others;
  if (since_ != Revision{}) others.emplace_back(SavedRevisions{since_});
  scans_.at(purpose).emplace(std::move(others));
}

std::vector<Saved> Stamps::next_part(std::size_t bytes, std::size_t purpose) {
  std::vector<Saved> part = scans_.at(purpose).value().next(encoded_, bytes);
  for (Saved& saved : part) {
    if (auto* plain = std::get_if<SavedValue>(&saved))
      saved = SavedStamp{std::move(plain->key), stamp_in(plain->value)};
  }
  return part;
}

}  // namespace lockstep::kv
