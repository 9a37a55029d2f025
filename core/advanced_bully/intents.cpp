#include "core/advanced_bully/intents.hpp"

#include <algorithm>
#include <string_view>

#include "core/base/sha256.hpp"
#include "core/wire/codec.hpp"

namespace lockstep::advanced_bully {
namespace {

struct PackedIntent {
  fencing::Token token;
  Hash value;
  [[maybe_unused]] static constexpr std::string_view name = "intent";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("token", self.token);
    visit("value", self.value);
  }
};

}  // namespace

Intent intent_of(const fencing::Action& write) {
  return {write.key, write.token, sha256(write.value)};
}

fencing::Action pack(const Intent& intent) {
  fencing::Action action{{}, intent.key, {}};
  wire::encode(PackedIntent{intent.token, intent.value}, action.value);
  return action;
}

std::optional<Intent> unpack_intent(const fencing::Action& action) {
  PackedIntent packed;
  if (!action.token.none() || !wire::decode_into(action.value, packed) || packed.token.none())
    return std::nullopt;
  return Intent{action.key, packed.token, packed.value};
}

bool covers(const fencing::Resource& resource, const std::string& key,
            const fencing::Token& token) {
  const fencing::Kept* const kept = resource.kept().find(key);
  return kept != nullptr && token <= kept->token;
}

void Intents::add(const Intent& intent) {
  if (contains(intent)) return;
  all_.push_back(intent);
  std::size_t bytes = 0;
  for (const Intent& one : all_) bytes += one.key.size();
  while (all_.size() > max_count || bytes > max_key_bytes) {
    bytes -= all_.front().key.size();
    all_.erase(all_.begin());
  }
}

void Intents::drop_covered(const fencing::Resource& resource) {
  std::erase_if(all_, [&](const Intent& one) { return covers(resource, one.key, one.token); });
}

bool Intents::contains(const Intent& intent) const {
  return std::find(all_.begin(), all_.end(), intent) != all_.end();
}

std::vector<fencing::Action> Intents::piece(const fencing::Resource& resource,
                                            const std::string& from) const {
  std::vector<fencing::Action> actions = resource.piece(from);
  const std::size_t values = actions.size();
  for (const Intent& intent : all_) {
    if (from <= intent.key && (values == 0 || intent.key <= actions[values - 1].key))
      actions.push_back(pack(intent));
  }
  std::stable_sort(actions.begin(), actions.end(),
                   [](const auto& a, const auto& b) { return a.key < b.key; });
  return actions;
}

}  // namespace lockstep::advanced_bully
