// The read by which a leader learns how much space another group uses (admission.hpp).
#pragma once

#include <cstdint>
#include <string_view>
#include <vector>

#include "core/groups/keys.hpp"
#include "core/kv/budget.hpp"
#include "core/kv/token.hpp"

namespace lockstep::groups {

struct AskUsage {
  GroupId group;
  kv::TokenId token = {};  // kv::the_members: fill in Usage::of_tokens
  // Leaves out the extra copies of moving ranges, and cancels credit that is not needed.
  bool is_exact = false;
  GroupId asker = {};
  bool checks_store = false;  // so the credit of other tokens matters
  bool has_writes = false;    // that may fit, so later accounts give way to the asker
  static constexpr std::string_view name = "ask_usage";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("group", self.group);
    visit("token", self.token);
    visit("is_exact", self.is_exact);
    visit("asker", self.asker);
    visit("checks_store", self.checks_store);
    visit("has_writes", self.has_writes);
  }
  friend bool operator==(const AskUsage&, const AskUsage&) = default;
};

struct Usage {
  AskUsage asked;
  kv::Amount stored = {};
  kv::Amount reserved = {};    // credit, and writes that are admitted but not yet applied
  std::uint64_t holdings = 0;  // a digest, which changes with each stage of a move
  // Of an exact answer: a frozen range counts until the target of its move serves the range.
  FlatMap<MapNumber, kv::Amount> frozen = {};
  std::vector<MapNumber> arrived = {};
  FlatMap<kv::TokenId, std::uint64_t> of_tokens = {};
  static constexpr std::string_view name = "usage";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("asked", self.asked);
    visit("stored", self.stored);
    visit("reserved", self.reserved);
    visit("holdings", self.holdings);
    visit("frozen", self.frozen);
    visit("arrived", self.arrived);
    visit("of_tokens", self.of_tokens);
  }
  friend bool operator==(const Usage&, const Usage&) = default;
};

// Tells a node which keys the tokens with a quota can name (key_holders.hpp). A token that is not
// listed can name all keys. This request is not answered.
struct TokenScopes {
  FlatMap<kv::TokenId, std::vector<KeyRange>> ranges;
  static constexpr std::string_view name = "token_scopes";
  static constexpr void fields(auto& self, auto&& visit) { visit("ranges", self.ranges); }
  friend bool operator==(const TokenScopes&, const TokenScopes&) = default;
};

class Shards;
// The part of the answer that follows from the replicated state.
[[nodiscard]] Usage usage_of(const Shards& shards, const AskUsage& asked);

using Usages = FlatMap<GroupId, Usage>;
// For the store, these are the sizes on the fullest member.
struct TotalUsage {
  kv::Amount at_least, at_most;
};
// One round can miss bytes that a move or a transaction carries from a group that answers late to
// a group that answers early. REQUIRES: two rounds, one after the other, with equal `holdings`.
[[nodiscard]] TotalUsage total_usage(const Usages& first, const Usages& second,
                                     const FlatMap<GroupId, std::vector<NodeId>>& members);

}  // namespace lockstep::groups
