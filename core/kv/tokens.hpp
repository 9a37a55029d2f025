// Tokens: who may ask, as the log has it.
//
// A store is open to anybody until its first token is added, and closed for good from then on:
// revoking the last one opens nothing.
#pragma once

#include <cstddef>
#include <optional>
#include <string_view>
#include <vector>

#include "core/base/checkpoint_access.hpp"
#include "core/base/flat_map.hpp"
#include "core/kv/saved.hpp"

namespace lockstep::kv {

class Tokens {
 public:
  static constexpr std::size_t most = 10'000;

  [[nodiscard]] bool is_closed() const { return closed_; }
  [[nodiscard]] const FlatMap<TokenId, Token>& all() const { return tokens_; }
  [[nodiscard]] std::optional<TokenId> with_hash(const Hash& hash) const;
  // Null: it is not let in at all.
  [[nodiscard]] const Roles* roles_of(TokenId id) const;
  [[nodiscard]] std::optional<Refused> refusal(TokenId by, const Action& action) const;

  // False, and nothing is changed, where Why::name_taken or Why::no_such_name says why.
  [[nodiscard]] bool add(TokenId id, const AddToken& wish);
  [[nodiscard]] bool revoke(std::string_view label);

  void save(std::vector<Saved>& pieces) const;
  void restore(SavedToken&& saved);

  friend bool operator==(const Tokens&, const Tokens&) = default;

 private:
  friend CheckpointAccess;

  [[nodiscard]] std::optional<TokenId> with_label(std::string_view label) const;

  FlatMap<TokenId, Token> tokens_;
  FlatMap<Hash, TokenId> by_hash_;
  bool closed_ = false;
};

// Whether an encoded Command is an AddToken, from its first bytes: a server that starts learns so
// that its store is closed, before it learns what is committed.
[[nodiscard]] bool adds_token(std::string_view command);

}  // namespace lockstep::kv
