#include "core/kv/scan.hpp"

#include <utility>

namespace lockstep::kv {
namespace {

// What a piece takes in a part, roughly: that is not divided.
std::size_t size_of(const Saved& saved) {
  constexpr std::size_t around = 16;
  if (const auto* value = std::get_if<SavedValue>(&saved))
    return around + value->key.size() + value->value.size();
  if (const auto* changed = std::get_if<SavedTailKey>(&saved)) return around + changed->key.size();
  if (const auto* session = std::get_if<SavedSession>(&saved))
    return around * (1 + session->session.answers.size());
  if (const auto* token = std::get_if<SavedToken>(&saved)) {
    std::size_t size = 8 * around;
    for (const auto* prefixes : {&token->token.roles.read, &token->token.roles.write}) {
      for (const std::string& prefix : *prefixes) size += prefix.size();
    }
    return size;
  }
  if (!std::holds_alternative<SavedVersion>(saved)) return around;
  const auto& version = std::get<SavedVersion>(saved);
  return around + version.key.size() + (version.text ? version.text->size() : 0);
}

}  // namespace

void Scan::leave(std::string_view key, const std::string* value) {
  if (key < from_ || left_.contains(key)) return;
  left_.emplace(key, value == nullptr ? std::nullopt : std::optional(*value));
}

std::vector<Saved> Scan::next(const Data& data, std::size_t bytes) {
  std::vector<Saved> part;
  std::size_t size = 0;
  const auto add = [&](Saved saved) {
    size += size_of(saved);
    part.push_back(std::move(saved));
  };
  for (; size < bytes && !others_.empty(); others_.pop_back()) add(std::move(others_.back()));
  auto now = data.lower_bound(from_);
  while (size < bytes && (now != data.end() || !left_.empty())) {
    const auto left = left_.begin();
    const bool is_left = left != left_.end() && (now == data.end() || left->first <= now->first);
    const std::string& key = is_left ? left->first : now->first;
    if (now != data.end() && now->first == key) {
      if (!is_left) add(SavedValue{key, now->second});
      ++now;
    }
    from_ = key + '\0';  // the next one there can be
    if (!is_left) continue;
    if (left->second) add(SavedValue{left->first, *std::move(left->second)});
    left_.erase(left);
  }
  return part;
}

}  // namespace lockstep::kv
