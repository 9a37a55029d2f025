#include "core/kv/tokens.hpp"

#include <type_traits>
#include <utility>

#include "core/kv/protocol.hpp"
#include "core/wire/source.hpp"

namespace lockstep::kv {

std::optional<TokenId> Tokens::with_hash(const Hash& hash) const {
  const TokenId* const id = by_hash_.find(hash);
  return id == nullptr ? std::nullopt : std::optional(*id);
}

std::optional<TokenId> Tokens::with_label(std::string_view label) const {
  for (const auto& [id, token] : tokens_) {
    if (token.label == label) return id;
  }
  return std::nullopt;
}

const Roles* Tokens::roles_of(TokenId id) const {
  static const Roles everything{.admin = true};
  static const Roles all_but_admin{
      .messages = true, .files = true, .metrics = true, .write = {std::string()}};
  if (id == the_operator) return &everything;
  if (id == anybody) return closed_ ? nullptr : &all_but_admin;
  const Token* const token = tokens_.find(id);
  return token == nullptr ? nullptr : &token->roles;
}

std::optional<Refused> Tokens::refusal(TokenId by, const Action& action) const {
  const Roles* const roles = roles_of(by);
  if (roles == nullptr) return Refused{Why::unknown_token};
  if (!is_well_formed(action)) return Refused{Why::malformed};
  if (!allows(*roles, action)) return Refused{Why::forbidden};
  return std::nullopt;
}

bool Tokens::add(TokenId id, const AddToken& wish) {
  if ((wish.only_first && closed_) || tokens_.size() >= most || with_label(wish.token.label) ||
      with_hash(wish.token.hash))
    return false;
  restore({id, wish.token});
  return true;
}

bool Tokens::revoke(std::string_view label) {
  const auto id = with_label(label);
  if (!id) return false;
  by_hash_.erase(tokens_[*id].hash);
  tokens_.erase(*id);
  return true;
}

void Tokens::save(std::vector<Saved>& pieces) const {
  if (closed_) pieces.emplace_back(SavedToken{anybody, {}});
  for (const auto& [id, token] : tokens_) pieces.emplace_back(SavedToken{id, token});
}

void Tokens::restore(SavedToken&& saved) {
  closed_ = true;
  if (saved.id == anybody) return;
  by_hash_[saved.token.hash] = saved.id;
  tokens_[saved.id] = std::move(saved.token);
}

bool adds_token(std::string_view command) {
  constexpr std::size_t authorized = 9, add_token = 6;
  static_assert(std::is_same_v<std::variant_alternative_t<0, Command>, ClientRequest> &&
                std::is_same_v<std::variant_alternative_t<authorized, Operation>, Authorized> &&
                std::is_same_v<std::variant_alternative_t<add_token, Action>, AddToken>);
  wire::Source source(command);
  // Three numbers stand before the operation of a request, and three before its action.
  const auto fourth = [&source] {
    for (int skipped = 0; skipped < 3; ++skipped) source.varint();
    return source.varint();
  };
  return source.varint() == 0 && fourth() == authorized && fourth() == add_token && source.good();
}

}  // namespace lockstep::kv
